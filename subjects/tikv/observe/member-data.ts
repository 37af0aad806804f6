import { getValueOrNull, mapReading } from '../../../src/domain/monitor/reading.js';
import { runAndCollect } from '../../../src/host/collect.js';
import { VIEW } from '../../../src/host/container/paths.js';
import { isWithin } from '../../../src/policy/classifiers/paths.js';
import type { Service } from '../../shared/processes/manager.js';
import type { ProcessQuery, ProcessStatusLookup } from '../../shared/processes/observe.js';

type HostQueryOptions = Pick<ProcessQuery, 'hosts' | 'timeoutMs' | 'signal'>;

const MAX_BYTES = 256 * 1024;
/** Medic inserts paths from a host's output into its next command, so they must be safe in a shell. */
const SAFE_PATH = /^(\/[\w@+][\w@+.-]*)+\/?$/;

/** Adds `hasData` to the status of each PD member whose unit has exited, if that can be determined on its host. */
export async function withMemberData(
  lookupStatus: ProcessStatusLookup,
  members: readonly Service[],
  queryOptions: HostQueryOptions,
): Promise<ProcessStatusLookup> {
  const ended = members.filter(
    ({ node, engine, machine }) => (!engine || machine) && getValueOrNull(lookupStatus(node))?.state === 'exited',
  );
  const found = new Map(
    await Promise.all(ended.map(async (one) => [one.node, await hasRaftLog(one, queryOptions)] as const)),
  );
  return (node) => {
    const hasData = found.get(node);
    return hasData === undefined
      ? lookupStatus(node)
      : mapReading(lookupStatus(node), (status) => ({ ...status, hasData }));
  };
}

/** Looks in the data directory that the next start would use. Returns `undefined` if it cannot tell. */
async function hasRaftLog(
  service: Service,
  { hosts, timeoutMs, signal }: HostQueryOptions,
): Promise<boolean | undefined> {
  const host = hosts.get(service.host);
  if (!host) return undefined;
  const run = (command: string) => runAndCollect(host, { command, timeoutMs, maxBytes: MAX_BYTES }, signal);
  const { output: start } = await run(buildStartOptionsCommand(service));
  // The systemd units that TiUP creates run a script, so PD's command-line options are in that script.
  const script = start.split(/[\s'"=]+/).find((word) => word.endsWith('.sh') && SAFE_PATH.test(word));
  const folder = parseDataFolder(script ? `${start}\n${(await run(`cat ${script}`)).output}` : start);
  if (folder === null) return undefined;
  if (service.machine && !isShown(folder, (await run(`cat ${VIEW.shownFile}`)).output)) return undefined;
  // Only the user that runs etcd can list its write-ahead log, so retry with sudo if that is allowed.
  for (const asWhom of service.sudo ? ['', 'sudo -n '] : ['']) {
    const { outcome, output } = await run(`LC_ALL=C ${asWhom}ls -R ${folder}`);
    if (/^\S+\.wal$/m.test(output)) return true;
    if (output.includes(`'${folder}': No such file`)) return false;
    // If the listing has a `member` or `wal` entry but does not show the contents of the write-ahead log directory, the
    // result is unknown. The entry may be a symlink, which `ls` does not follow.
    if (outcome.exitCode === 0) return /^(member|wal)$/m.test(output) && !output.includes('/wal:') ? undefined : false;
  }
  return undefined;
}

const buildStartOptionsCommand = ({ engine, systemd, name }: Service): string =>
  engine
    ? `${engine} inspect --type container --format '{{.Path}}{{range .Args}} {{.}}{{end}}' ${name}`
    : `systemctl ${systemd ? '--user ' : ''}show ${name} -p ExecStart`;

/** `shown` lists the visible paths, one per line. In a stopped container, only the volumes may be visible. */
const isShown = (folder: string, shown: string): boolean =>
  shown.split('\n').some((path) => path.startsWith('/') && isWithin(folder, path));

/**
 * Extracts the data directory from PD's command-line options. Returns `null` if they do not name exactly one directory,
 * if it is not a plain path, or if starting with these options would discard the cluster membership.
 */
function parseDataFolder(text: string): string | null {
  const options = text.replaceAll(/(^|\s)#.*$/gm, '');
  const named = [...options.matchAll(/\s--?data-dir[= ]+(\S+)/g)];
  const [folder = '', ...others] = new Set(named.map(([, word = '']) => word.replace(/^(["'])(.*)\1$/, '$2')));
  return SAFE_PATH.test(folder) && others.length === 0 && !options.includes('-force-new-cluster') ? folder : null;
}
