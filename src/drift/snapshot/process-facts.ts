import { constants } from 'node:os';
import * as z from 'zod';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import type { Fact, HostClock } from './host-facts.js';
import type { Records } from './records.js';
import { STABLE_UNIT_PROPERTIES } from './script/build-script.js';
import type { ProcessState } from './snapshot.js';

export interface ManagerReport extends Omit<ProcessState, 'runId'> {
  readonly properties: readonly (readonly [name: string, value: string])[];
  /** Describes the latest exit, if it was a failure. */
  readonly failure: string | null;
  /** When it last stopped, even if it has started since. */
  readonly stoppedAtMs?: number;
  readonly isRestartScheduled?: boolean;
  /** When systemd began running the unit's `ExecStartPre` commands, if they are still running. */
  readonly preparingSinceMs?: number;
  /** Directories that systemd removes when the process stops. */
  readonly runtimeDirs?: readonly string[];
}

const NO_REPORT: ManagerReport = { state: 'unknown', startedAtMs: null, restarts: null, properties: [], failure: null };

export function parseManagerReport(records: Records): ManagerReport {
  if (records.output('unit')) return parseUnit(records);
  return parseContainer(records.output('container')) ?? parseLabNode(records.output('lab')) ?? NO_REPORT;
}

/** Linux reports process times in hundredths of a second on every architecture that Medic supports. */
export const MS_PER_TICK = 10;

export function parseProcessState(records: Records, report: ManagerReport, clock: HostClock): ProcessState {
  const { state, restarts } = report;
  const ticks = records.output('process-stat')?.split(') ').at(-1)?.split(' ')[19];
  if (ticks === undefined) {
    const { startedAtMs } = report;
    return { state, restarts, startedAtMs, runId: state === 'running' && startedAtMs ? String(startedAtMs) : null };
  }
  return {
    state: state === 'unknown' ? 'running' : state,
    restarts,
    name: /\((.*)\) /s.exec(records.output('process-stat') ?? '')?.[1],
    runId: `${records.output('pid')}:${ticks}`,
    startedAtMs: report.startedAtMs ?? (Math.round(clock.bootedAtMs + Number(ticks) * MS_PER_TICK) || null),
  };
}

/** The meaning of the exit codes with which systemd reports that it could not start a program. */
const EXIT_MEANINGS: Readonly<Record<string, string>> = {
  126: ' (the program is not executable)',
  127: ' (the program or a library was not found)',
  200: '/CHDIR (the working directory is missing or not accessible)',
  203: '/EXEC (the program is missing or not executable)',
  205: '/LIMITS (a resource limit could not be set)',
  209: '/STDOUT (standard output could not be opened)',
  216: '/GROUP (the group does not exist)',
  217: '/USER (the user does not exist)',
  222: '/STDERR (standard error could not be opened)',
  226: '/NAMESPACE (a path in the sandbox settings is missing or not accessible)',
  238: '/STATE_DIRECTORY (the state directory could not be set up)',
};

function parseUnit(records: Records): ManagerReport {
  const values = new Map<string, string>();
  for (const line of records.outputLines('unit')) {
    const [, name = '', value = ''] = /^(\w+)=(.*)$/.exec(line) ?? [];
    const stable = name.startsWith('ExecStart') ? (/argv\[\]=(.*?) ; ignore_errors=/.exec(value)?.[1] ?? value) : value;
    values.set(name, values.has(name) ? `${values.get(name)}; ${stable}` : stable);
  }
  const get = (name: string) => values.get(name) ?? '';
  // systemd prints these lists in a different order after each reload.
  for (const name of ['Requires', 'IPAddressDeny', 'IPAddressAllow', 'RestrictAddressFamilies'])
    if (values.has(name)) values.set(name, get(name).split(' ').sort().join(' '));
  // If a unit is masked or cannot be loaded, record only its state, because systemd reports default values for all its
  // other properties.
  const names = get('LoadState') === 'loaded' ? STABLE_UNIT_PROPERTIES : ['LoadState', 'UnitFileState'];
  const getTime = (name: string) => Date.parse(get(name).replace(/^\w+ (\S+) (\S+) UTC$/, '$1T$2Z')) || undefined;
  // The unit of a SysV script stays active after its daemon has died.
  const hasLostDaemon = get('Type') === 'forking' && get('SubState') === 'exited' && !records.output('pid');
  const isRunning = Number(get('MainPID')) > 0 || (get('ActiveState') === 'active' && !hasLostDaemon);
  return {
    state: isRunning ? 'running' : records.output('trigger') ? 'idle' : 'stopped',
    startedAtMs: getTime('ExecMainStartTimestamp') ?? null,
    isRestartScheduled: get('SubState') === 'auto-restart',
    preparingSinceMs: get('SubState') === 'start-pre' ? getTime('StateChangeTimestamp') : undefined,
    stoppedAtMs: getTime('InactiveEnterTimestamp'),
    restarts: values.has('NRestarts') ? Number(get('NRestarts')) : null,
    // systemd reports the watchdog timeout of the latest run, and `infinity` if it has no record of a run.
    properties: names
      .filter((name) => name !== 'WatchdogUSec' || get(name) !== 'infinity')
      .map((name) => [name, get(name)]),
    failure: isRunning ? null : describeUnitFailure(get),
    runtimeDirs: get('RuntimeDirectory')
      .split(' ')
      .filter(Boolean)
      .flatMap((name) => [`/run/${name}`, `/var/run/${name}`]),
  };
}

/** The `si_code` of a process that exited by itself. Other codes mean that a signal ended it. */
const CLD_EXITED = '1';

function describeUnitFailure(get: (name: string) => string): string | null {
  const [result, status] = [get('Result'), get('ExecMainStatus')];
  if (get('LoadState') !== 'loaded') return `the unit cannot be started: LoadState=${get('LoadState')}`;
  if (result === 'success' && get('SubState') === 'auto-restart' && get('ExecMainCode') === CLD_EXITED)
    return `exited with status ${status}`;
  if (result === 'success' || result === '') return null;
  const outcome = `result ${result}${result === 'oom-kill' ? ' (out of memory)' : ''}`;
  if (status === '0') return outcome;
  if (get('ExecMainCode') === CLD_EXITED)
    return `exited with status ${status}${EXIT_MEANINGS[status] ?? ''}, ${outcome}`;
  const [signal = status] = Object.entries(constants.signals).find(([, number]) => String(number) === status) ?? [];
  return `killed by signal ${signal}, ${outcome}`;
}

const Container = z.object({
  state: z.object({
    Pid: z.number(),
    ExitCode: z.number(),
    OOMKilled: z.boolean().optional(),
    Error: z.string().optional(),
    StartedAt: z.string(),
    FinishedAt: z.string().optional(),
  }),
  restarts: z.number(),
  mounts: z.array(z.object({ Source: z.string(), Destination: z.string(), RW: z.boolean() })).nullable(),
  image: z.string(),
  command: z.unknown(),
  entrypoint: z.unknown(),
  user: z.string(),
  host: z.record(z.string(), z.unknown()),
});

const CONTAINER_PROPERTIES =
  'Memory NanoCpus CpuQuota CpusetCpus PidsLimit Ulimits ReadonlyRootfs NetworkMode PortBindings RestartPolicy ExtraHosts Dns ShmSize Tmpfs CapAdd CapDrop GroupAdd';

function parseContainer(text: string | undefined): ManagerReport | null {
  const container = Container.safeParse(parseJsonOrUndefined(text ?? '')).data;
  if (!container) return null;
  const { state, restarts, mounts, image, command, entrypoint, user, host } = container;
  const properties = {
    ...Object.fromEntries(CONTAINER_PROPERTIES.split(' ').map((name) => [name, host[name]])),
    Swap: describeSwap(Number(host.Memory), Number(host.MemorySwap)),
    Image: image,
    Cmd: command,
    Entrypoint: entrypoint,
    User: user,
    Mounts: mounts?.map(({ Source, Destination, RW }) => `${Source}:${Destination}:${RW ? 'rw' : 'ro'}`).sort(),
  };
  const reasons = [`exited with status ${state.ExitCode}`, state.OOMKilled && 'oom-kill (out of memory)', state.Error];
  return {
    state: state.Pid > 0 ? 'running' : 'stopped',
    startedAtMs: Date.parse(state.StartedAt) || null,
    stoppedAtMs: Date.parse(state.FinishedAt ?? '') || undefined,
    restarts,
    properties: Object.entries(properties).map(([name, value]) => [
      name,
      typeof value === 'string' ? value : JSON.stringify(value ?? null),
    ]),
    failure: state.Pid === 0 && (state.ExitCode !== 0 || state.Error) ? reasons.filter(Boolean).join(', ') : null,
  };
}

/** The engine reports memory plus swap, so a changed memory limit would otherwise show as two differences. */
function describeSwap(memoryBytes: number, totalBytes: number): string {
  if (totalBytes === 2 * memoryBytes || !totalBytes) return 'default';
  return totalBytes < 0 ? 'unlimited' : String(totalBytes - memoryBytes);
}

const LabNode = z.object({
  state: z.string(),
  startedAt: z.string(),
  exitCode: z.number().nullable(),
  signal: z.string().nullable(),
  stoppedByRequest: z.boolean(),
});

function parseLabNode(text: string | undefined): ManagerReport | null {
  const node = LabNode.safeParse(parseJsonOrUndefined(text ?? '')).data;
  if (!node) return null;
  const hasFailed = node.state === 'exited' && !node.stoppedByRequest && node.exitCode !== 0;
  const exit = node.signal ? `killed by signal ${node.signal}` : `exited with status ${node.exitCode}`;
  return {
    state: node.state === 'exited' ? 'stopped' : 'running',
    startedAtMs: Date.parse(node.startedAt) || null,
    // Processes in the test lab are never restarted automatically.
    restarts: 0,
    properties: [],
    failure: hasFailed ? exit : null,
  };
}

const LIMIT_NAMES: Readonly<Record<string, string>> = {
  'cpu time': 'cpu',
  'file size': 'fsize',
  'data size': 'data',
  'stack size': 'stack',
  processes: 'nproc',
  'open files': 'nofile',
  'locked memory': 'memlock',
  'address space': 'as',
};

export const parseLimits = (records: Records): readonly Fact[] =>
  records.outputLines('limits').flatMap((line): Fact[] => {
    const [, label = '', soft, hard] = /^Max ([a-z ]+?) (\d+|unlimited) (\d+|unlimited)/.exec(line) ?? [];
    const name = LIMIT_NAMES[label];
    return name ? [['limit', name, `${soft}:${hard}`]] : [];
  });

/** Parses the output of `id` for each account. Also returns the `user:group` that runs the process. */
export function parseAccounts(records: Records): { readonly facts: readonly Fact[]; readonly user: string | null } {
  const accounts = [...records.all('account')].map(([name, text]) => {
    const [, uid, gid, group, groups = ''] = /^uid=(\d+)\S* gid=(\d+)(?:\((.*?)\))? groups=(\S*)/.exec(text) ?? [];
    const names = groups.replace(/\d+\((.*?)\)/g, '$1').split(',');
    return { name, group: group ?? gid, value: uid ? `${uid}:${gid} ${names.sort().join(',')}` : null };
  });
  const own = accounts.find(({ name }) => name === records.output('user'));
  return {
    facts: accounts.map(({ name, value }) => ['account', name, value]),
    user: own?.group ? `${own.name}:${own.group}` : null,
  };
}
