import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import type { QueryResponse } from '../../../src/subject/candidate.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import { groupBy } from '../../../src/util/group-by.js';
import { quoteIfNeeded } from '../../../src/util/quote.js';
import { type Clue, supported, withFacts } from '../verdicts/assessment.js';
import { no, unknown, yes } from '../verdicts/verdict.js';
import { type Disk, getSurvey, type ImplicitState, listNodeUnits } from './state.js';

export const HIGH_PERCENT = 80;
const FULL_PERCENT = 99;
const ABOUT_SPACE = /space|full|fill|inode|(disk|filesystem)_?(usage|used|avail|free|files)/i;

export const getFill = ({ usedPercent, inodePercent }: Disk): number => Math.max(usedPercent, inodePercent);

const lacksInodes = (disk: Disk): boolean => disk.inodePercent > disk.usedPercent;

const formatSize = (bytes: number): string =>
  bytes < 2 ** 30 ? `${Math.round(bytes / 2 ** 20)} MiB` : `${(bytes / 2 ** 30).toFixed(1)} GiB`;

export const describeDisk = (disk: Disk): string =>
  lacksInodes(disk)
    ? `${disk.mount} has used ${disk.inodePercent}% of its inodes`
    : `${disk.mount} is ${disk.usedPercent}% full`;

/** A label only selects one of the host's own mount points, so it never reaches a command. */
export function findAlertedDisk(state: ImplicitState, violations: readonly Violation[]): Disk | undefined {
  const isAbout = (disk: Disk, { invariant, alert }: Violation) => {
    const [text, mount] = [`${invariant} ${alert?.expression}`, alert?.labels.mountpoint ?? alert?.labels.path];
    const fits = mount ? mount === disk.mount : /disk|filesystem|inode/i.test(text) && getFill(disk) >= HIGH_PERCENT;
    return fits && ABOUT_SPACE.test(text.replaceAll('namespace', ''));
  };
  return getSurvey(state)?.disks.find((disk) => violations.some((one) => isAbout(disk, one)));
}

/** A wildcard is refused, because it could match Medic's own folder. */
function listUsualFolders(state: ImplicitState): string[] {
  const names = listNodeUnits(state).flatMap(({ aliases }) =>
    aliases.flatMap((one) => /^(?!medic)\w+/.exec(one) ?? []),
  );
  return [...new Set(names)].sort().flatMap((name) => [`/var/lib/${name}`, `/var/log/${name}`]);
}

/** Lists the largest files and directories. Below the level `repair`, root may only list and total them. */
export function listDiskQueries(state: ImplicitState, disk: Disk | undefined): ShellCall[] {
  const { host } = state;
  if (!host || !disk) return [];
  const mount = quoteIfNeeded(disk.mount);
  const folders = ['/', '/var'].includes(disk.mount) ? listUsualFolders(state) : [];
  const commands = lacksInodes(disk)
    ? [`du -xS --inodes ${mount} | sort -rn | head -n 10`]
    : [
        `find ${mount} -xdev -type f -size +${Math.ceil(disk.size / 1024 / 2_000)}k -printf '%k\\t%p\\n' | sort -rn | head -n 500`,
        `du -xSk -t 1M ${mount} | sort -rn | head -n 10`,
        ...(host.sudo ? [folders.length > 0 ? `sudo -n du -sh ${folders.join(' ')}` : `sudo -n ls -la ${mount}`] : []),
      ];
  return commands.map((command) => ({ kind: 'shell', host: host.name, command }));
}

/** Parses `du` and `find`, in KiB or with a unit, and `ls -l`, in bytes. */
const parseSizes = (body: string, mount: string) => [
  ...[...body.matchAll(/^([\d.]+)([KMGT]?)\s+(\/.*)$/gm)].map(([, size, unit = '', path = '']) => ({
    path,
    bytes: Number(size) * 1024 ** (1 + 'KMGT'.indexOf(unit)),
  })),
  ...[...body.matchAll(/^-(?:\S+ +){4}(\d+) +(?:\S+ +){3}(.*)$/gm)].map(([, size, name]) => ({
    path: `${mount}/${name}`,
    bytes: Number(size),
  })),
];

/** Names that differ only in their numbers, such as those of rotated logs, count as one. */
function describeContents(state: ImplicitState, disk: Disk, responses: readonly QueryResponse[]): Clue | undefined {
  if (lacksInodes(disk)) {
    const [, count, path] = /^(\d+)\s+(\/.*)$/m.exec(responses[0]?.body ?? '') ?? [];
    return path ? { text: `${path} has ${count} entries`, id: responses[0]?.evidence.id ?? null } : undefined;
  }
  const inner = getSurvey(state)?.disks.filter(({ mount }) => mount.length > disk.mount.length) ?? [];
  const users = responses.flatMap(({ body, evidence: { id } }) => {
    const entries = parseSizes(body, disk.mount).filter(
      ({ path }) => !inner.some(({ mount }) => `${path}/`.startsWith(`${mount}/`) || mount.startsWith(`${path}/`)),
    );
    return [...groupBy(entries, ({ path }) => path.replace(/\d+(?=[^/]*$)/g, '*'))].map(([pattern, same]) => ({
      id,
      what: same.length > 1 ? `${same.length} entries named ${pattern} take` : `${same[0]?.path} takes`,
      bytes: same.reduce((sum, { bytes }) => sum + bytes, 0),
    }));
  });
  // Files say more than their directory, and are listed first.
  const most = Math.max(...users.map(({ bytes }) => bytes));
  const user = users.find(({ bytes }) => bytes >= 0.7 * most);
  return user && { text: `${user.what} ${formatSize(user.bytes)} of ${formatSize(disk.size)}`, id: user.id };
}

export const diskFull: FailureMode<ImplicitState> = {
  id: 'disk-full',
  title: 'a file system is full, or nearly so',
  explains: ['alert'],
  diagnose({ state, violations }) {
    const [disk, host] = [findAlertedDisk(state, violations), state.host?.name];
    if (!disk || !host) return [];
    const queries = listDiskQueries(state, disk);
    const claim = `on ${host}, ${describeDisk(disk)}`;
    return {
      cause: { class: 'disk-full', target: host },
      claim,
      queries,
      // A unit that fails on a full disk would only fail again.
      ...(getFill(disk) >= FULL_PERCENT && { explainsOthers: true }),
      ...(getFill(disk) < HIGH_PERCENT && { isSymptom: true }),
      advice: `Free space or enlarge the disk. Let a database purge its own files. On ${host}, \`sudo du -xh ${quoteIfNeeded(disk.mount)} | sort -h | tail\` and \`sudo lsof +L1\` also show what Medic could not read.`,
      assess({ getResponse, stateId }) {
        const responses = queries.flatMap((query) => getResponse(query) ?? []);
        const clue = describeContents(state, disk, responses) ?? { text: 'what fills it is not known', id: stateId };
        const found = supported(getFill(disk) >= FULL_PERCENT ? 0.98 : 0.7, `${claim}; ${clue.text}`, {});
        return withFacts(found, clue, { text: `${disk.mount} has ${formatSize(disk.free)} free`, id: stateId });
      },
    };
  },
  // The alert's own expression says how much space is enough.
  isGone(state) {
    const [fullest] = getSurvey(state)?.disks ?? [];
    if (!fullest) return unknown('the use of the disks is not known');
    return (getFill(fullest) >= FULL_PERCENT ? no : yes)(describeDisk(fullest));
  },
};
