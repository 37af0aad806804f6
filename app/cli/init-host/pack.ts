import { formatSettings } from '../../../src/config/render-config.js';
import { quote } from '../../../src/util/quote.js';
import { type ResolvedPack, resolvePack } from '../../config/packs.js';
import type { InspectedHost } from './connect.js';

const PATH_KEYS = ['logFiles', 'configFiles', 'dataDirs'] as const;

type Paths = Partial<Record<(typeof PATH_KEYS)[number], readonly string[]>>;

export const findPack = (unit: string): ResolvedPack | null => resolvePack({ unit });

/** Whether the pack's program is a web server, whose checks request the page at `params.path`. */
export const hasPageSource = (pack: ResolvedPack | null): boolean => pack?.params.path !== undefined;

interface Layout {
  /** One of the service's hosts. */
  readonly host: InspectedHost;
  readonly nodeCount: number;
  readonly hasPorts: boolean;
}

/** Drafts `use`, and overrides the defaults that do not fit. */
export async function draftPack(
  { name, defaults }: ResolvedPack,
  { host, nodeCount, hasPorts }: Layout,
): Promise<string[]> {
  const isClosed = defaults.port !== undefined && !hasPorts;
  if (isClosed && /\{\{(address|port)\}\}/.test(JSON.stringify(defaults.sources ?? {})))
    return [`# use: ${name} # its checks need a port that Medic's machine can reach`];
  return formatSettings({
    use: name,
    ...(isClosed && { port: null }),
    ...(typeof defaults.minUp === 'number' && defaults.minUp >= nodeCount && { minUp: nodeCount - 1 }),
    ...(await dropMissingPaths(host, defaults)),
  });
}

/** A file that the login user cannot read is kept only if the host is about to grant access. */
async function dropMissingPaths(host: InspectedHost, defaults: Paths): Promise<object> {
  const tests = PATH_KEYS.flatMap((key) =>
    (defaults[key] ?? []).map((path) => {
      const exists = `! LC_ALL=C ls -d ${quote(path)} 2>&1 | grep -q 'No such file'`;
      return `${key === 'dataDirs' || host.entry.access ? exists : `test -r ${quote(path)}`} || echo ${quote(path)}`;
    }),
  );
  // If the host has stopped answering, no path is known to be missing.
  const missing = (await host.read([...tests, 'true'].join('; ')).catch(() => '')).split('\n');
  const isFound = (path: string) => !missing.includes(path);
  const incomplete = PATH_KEYS.filter((key) => !(defaults[key] ?? []).every(isFound));
  // An empty `dataDirs` would claim that the service has no data.
  return Object.fromEntries(incomplete.map((key) => [key, key === 'dataDirs' ? null : defaults[key]?.filter(isFound)]));
}
