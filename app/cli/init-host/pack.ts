import { stringify } from 'yaml';
import { type DraftedSubject, renderMedicConfig } from '../../../src/config/render-config.js';
import { quote } from '../../../src/util/quote.js';
import { parseMedicConfig } from '../../config/medic.js';
import { detectPack, resolvePack } from '../../config/packs.js';
import { findCriticalFailure, withSample } from '../doctor/subjects.js';
import type { InspectedHost } from './connect.js';

const PATH_KEYS = ['logFiles', 'configFiles', 'dataDirs'] as const;

type Defaults = Partial<Record<(typeof PATH_KEYS)[number], readonly string[]>> & { readonly minUp?: unknown };

export interface PackDraft {
  readonly subject: DraftedSubject;
  /** Why `use` is commented out, or `null` if it is not. */
  readonly problem: string | null;
}

/** Makes a plain service use the pack that detects its unit, if there is one, and tries the pack's checks once. */
export async function addPack(plain: DraftedSubject, unit: string, host: InspectedHost): Promise<PackDraft> {
  const use = detectPack(unit);
  if (!use) return { subject: plain, problem: null };
  const defaults: Defaults = resolvePack({ use: use.name, unit })?.defaults ?? {};
  const overrides = {
    ...(!plain.sketch.lines.some((line) => line.startsWith('port:')) && { port: null }),
    ...(typeof defaults.minUp === 'number' && { minUp: 0 }),
    ...(await dropMissingPaths(host, defaults)),
  };
  const lines = stringify({ use: use.name, ...overrides }, { lineWidth: 0 })
    .trimEnd()
    .split('\n');
  const withLines = (...added: readonly string[]): DraftedSubject => ({
    ...plain,
    sketch: {
      ...plain.sketch,
      lines: [...plain.sketch.lines, ...added],
      summary: `${plain.sketch.summary}, ${use.name} pack`,
    },
  });
  const [subject] = parseMedicConfig({ path: 'medic.yaml', text: renderMedicConfig(withLines(...lines)) }).subjects;
  const problem = subject ? await withSample(subject, null, (_, state) => findCriticalFailure(state)) : null;
  if (!subject || problem === null) return { subject: withLines(...lines), problem };
  const comment = [
    '`medic access read` prints the script that sets up the pack.',
    'Uncomment the rest once that is in place.',
    ...lines,
  ];
  return { subject: withLines(...comment.map((line) => `# ${line}`)), problem };
}

/** Overrides the lists in which a path does not exist on the host, or is a file that the login user cannot read. */
async function dropMissingPaths(host: InspectedHost, defaults: Defaults): Promise<object> {
  const tests = PATH_KEYS.flatMap((key) =>
    (defaults[key] ?? []).map((path) => {
      const test =
        key === 'dataDirs' ? `! LC_ALL=C ls -d ${quote(path)} 2>&1 | grep -q 'No such file'` : `test -r ${quote(path)}`;
      return `${test} && echo ${quote(path)}`;
    }),
  );
  const found = (await host.read([...tests, 'true'].join('; '))).split('\n');
  const isFound = (path: string) => found.includes(path);
  const incomplete = PATH_KEYS.filter((key) => !(defaults[key] ?? []).every(isFound));
  return Object.fromEntries(incomplete.map((key) => [key, defaults[key]?.filter(isFound)]));
}
