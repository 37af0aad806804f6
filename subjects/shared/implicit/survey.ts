import { failure, type Result, success } from '../../../src/domain/result.js';
import { parseVolumes } from '../host-diagnostics/volume.js';
import { FAILED_START_PROPERTIES, parseUnitStatus } from '../processes/systemd/show.js';
import { getUserFlag, PROPERTIES } from '../processes/systemd.js';
import { type Disk, type ImplicitLayout, isDown, type Survey, type Unit } from './state.js';

const MARK = '--medic--';
const MAX_LISTED = 100;
const SHOWN = [...PROPERTIES, ...FAILED_START_PROPERTIES, 'Names', 'SubState', 'Type', 'TriggeredBy', 'Transient'];
/** Local file systems only, because a dead NFS server would hang `df`. Images are always full. */
const DF = 'timeout 3 df -Pl -x squashfs -x iso9660 -x devtmpfs';

/** Such a name needs no quoting, and cannot be taken for an option. */
export const UNIT_NAME = /^\w[\w.@:-]{0,200}\.service$/;

export const buildSurveyCommand = ({ host }: ImplicitLayout): string =>
  [
    'export LC_ALL=C TZ=UTC; exec 2> /dev/null',
    `timeout 5 systemctl${getUserFlag(host)} show --all '*.service' -p ${SHOWN.join()}`,
    `${DF} -k`,
    `${DF} -i`,
    'timeout 3 journalctl --system -q -n 1 | wc -l',
    ':',
  ].join(`; echo ${MARK}; `);

export function parseSurvey(output: string): Result<Survey> {
  const [before = '', shown, space = '', inodes = '', journal, end] = output.split(new RegExp(`^${MARK}$`, 'm'));
  if (shown === undefined || end === undefined) return failure(before.trim() || 'the host did not answer in time');
  const units = shown.split('\n\n').flatMap(parseUnit);
  const getLastEvent = ({ process }: Unit) => process.finishedAt ?? process.startedAt;
  units.sort((a, b) => Number(isDown(b)) - Number(isDown(a)) || getLastEvent(b).localeCompare(getLastEvent(a)));
  return success({
    units: shown.includes('Id=') ? units.slice(0, MAX_LISTED) : null,
    disks: parseDisks(space, inodes),
    canReadJournal: Number(journal) > 0,
  });
}

/** Leaves out login sessions, and the units that have exited as they were meant to. */
function parseUnit(block: string): Unit | [] {
  const get = (key: string) => new RegExp(`^${key}=(.*)$`, 'm').exec(block)?.[1] ?? '';
  const [name, active, type] = [get('Id'), get('ActiveState'), get('Type')];
  const status = parseUnitStatus(block, name.replace(/\.service$/, ''), () => null);
  if (!status.ok || !UNIT_NAME.test(name) || /^user(-runtime-dir)?@/.test(name)) return [];
  const isJob = type === 'oneshot' || get('TriggeredBy').includes('.timer');
  const isOnDemand = get('TriggeredBy') !== '' && active === 'inactive';
  const mayExit =
    isOnDemand || active === 'active' || type === 'dbus' || type === 'idle' || name.startsWith('systemd-');
  if (active !== 'failed' && (isJob || (mayExit && status.value.state === 'exited'))) return [];
  const aliases = get('Names').split(' ').filter(Boolean);
  // What `systemd-run` started was meant to run once.
  return { name, aliases, isJob: isJob || get('Transient') === 'yes', process: status.value };
}

/** The fullest first. */
function parseDisks(space: string, inodes: string): Disk[] {
  const readPercents = (text: string) =>
    new Map([...text.matchAll(/ (\d+)% +(\/\S*)$/gm)].map(([, percent, mount]) => [mount, Number(percent)]));
  const [used, inodesUsed] = [readPercents(space), readPercents(inodes)];
  return parseVolumes(space)
    .map(({ mount, size, free }) => ({
      mount,
      size,
      free,
      usedPercent: used.get(mount) ?? 0,
      inodePercent: inodesUsed.get(mount) ?? 0,
    }))
    .sort((a, b) => Math.max(b.usedPercent, b.inodePercent) - Math.max(a.usedPercent, a.inodePercent))
    .slice(0, MAX_LISTED);
}
