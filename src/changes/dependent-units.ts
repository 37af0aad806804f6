import { type CollectedOutput, runAndCollect } from '../host/collect.js';
import type { Host } from '../host/host.js';
import type { UnitControl } from '../policy/unit-commands.js';
import { quote } from '../util/quote.js';

export interface UnitFacts {
  /** The unit's own name, followed by its aliases. */
  readonly names: readonly [string, ...string[]];
  readonly isRunning: boolean;
  readonly canReload: boolean;
}

/** systemd passes a stop or restart on to the units in these properties. */
const DEPENDENTS = ['RequiredBy', 'RequisiteOf', 'BoundBy', 'ConsistsOf', 'PropagatesStopTo'];
/** A start also starts these, at once or when a socket, timer or path fires. */
const PULLED_IN = ['Wants', 'Requires', 'BindsTo', 'Upholds', 'Triggers', 'OnSuccess', 'OnFailure'];
const CONFLICTS = ['Conflicts', 'ConflictedBy'];
const STATE = ['Id', 'Names', 'LoadState', 'ActiveState', 'SubState', 'CanReload', 'Job'];
const PROPERTIES = [...STATE, ...DEPENDENTS, ...PULLED_IN, ...CONFLICTS];
/** systemd links nearly every unit to these, which lead only to the units of early boot and shutdown. */
const IMPLIED = /^(sysinit|shutdown|umount)\.target$|^-\.mount$|\.(slice|device)$/;
const MAX_DEPTH = 8;
const LIMITS = { timeoutMs: 5_000, maxBytes: 256 * 1024, canShareConnection: true, isBrief: true };

type UnitName = Pick<UnitControl, 'name' | 'manager'>;

interface ShownUnit extends UnitFacts {
  readonly get: (property: string) => string[];
}

/** Reads a systemd unit, followed by those that stop with it. Returns `null` unless it could read them all. */
export async function readUnitAndDependents(
  host: Host,
  { name, manager }: UnitName,
  signal?: AbortSignal,
): Promise<readonly UnitFacts[] | null> {
  const { units, isComplete } = await walkUnits({ host, manager, signal }, [name], ({ get }) =>
    DEPENDENTS.flatMap(get),
  );
  return isComplete ? units : null;
}

interface StartedUnits {
  /** The unit itself, followed by those that start with it unless they are running. */
  readonly pulledIn: readonly UnitFacts[];
  /** Those of `pulledIn` that are stopped, or may be about to stop. */
  readonly woken: readonly UnitFacts[];
  /** The running units that stop because of a conflict. */
  readonly displaced: readonly UnitFacts[];
  readonly isComplete: boolean;
}

/** Reads what the start of a systemd unit does to other units. */
export async function readStartedUnits(
  host: Host,
  { name, manager }: UnitName,
  signal?: AbortSignal,
): Promise<StartedUnits> {
  const source = { host, manager, signal };
  const follow = (links: readonly string[], { get }: ShownUnit) =>
    links.flatMap(get).filter((one) => !IMPLIED.test(one));
  const started = await walkUnits(source, [name], (unit) => follow(PULLED_IN, unit));
  const conflicting = started.units.flatMap((unit) => follow(CONFLICTS, unit));
  const stopped = await walkUnits(source, conflicting, (unit) => (unit.isRunning ? follow(DEPENDENTS, unit) : []));
  // A masked or missing unit shows no dependencies, but an earlier step of the plan may restore it.
  const isLoaded = started.units[0]?.get('LoadState').includes('loaded') === true;
  const endsHost = started.units.some(
    ({ get }) => get('Requires').includes('shutdown.target') || get('Conflicts').includes('sysinit.target'),
  );
  return {
    pulledIn: started.units,
    woken: started.units.filter(isWokenByStart),
    displaced: stopped.units.filter(({ isRunning }) => isRunning),
    isComplete: isLoaded && !endsHost && started.isComplete && stopped.isComplete,
  };
}

/** A unit stays active while its stop is queued as a job, and a start replaces that job. */
function isWokenByStart({ isRunning, get }: ShownUnit): boolean {
  const [state] = get('ActiveState');
  const mayBeStopping = state === 'deactivating' || (state === 'active' && Number(get('Job')[0]) > 0);
  return !get('LoadState').includes('not-found') && (!isRunning || mayBeStopping);
}

async function walkUnits(
  { host, manager, signal }: Pick<UnitName, 'manager'> & { readonly host: Host; readonly signal?: AbortSignal },
  first: readonly string[],
  listNext: (unit: ShownUnit) => string[],
): Promise<{ readonly units: readonly ShownUnit[]; readonly isComplete: boolean }> {
  const units: ShownUnit[] = [];
  // A pattern shows only the units that are loaded now, and a variable shows none.
  if (first.some((name) => /[^\w@:./\\-]/.test(name))) return { units, isComplete: false };
  const show = `systemctl${manager === 'systemd-user' ? ' --user' : ''} show -p ${PROPERTIES.join()} --`;
  let unread = [...new Set(first)];
  for (let depth = 0; depth < MAX_DEPTH && unread.length > 0; depth += 1) {
    const command = `${show} ${unread.map(quote).join(' ')}`;
    const { outcome, output } = await showOnce(host, command, signal);
    const shown = output.trim().split('\n\n').flatMap(parseUnit);
    if (outcome.exitCode !== 0 || shown.length === 0 || output.length >= LIMITS.maxBytes) break;
    units.push(...shown);
    const known = new Set(units.flatMap(({ names }) => names));
    unread = [...new Set([...unread.slice(shown.length), ...shown.flatMap(listNext)])].filter((one) => !known.has(one));
  }
  return { units, isComplete: unread.length === 0 };
}

/** The reads in progress. A restart asks at the same time what stops with a unit and what starts with it. */
const reads = new Set<{ host: Host; command: string; signal?: AbortSignal; result: Promise<CollectedOutput> }>();

function showOnce(host: Host, command: string, signal?: AbortSignal): Promise<CollectedOutput> {
  const same = [...reads].find((one) => one.host === host && one.command === command && one.signal === signal);
  if (same) return same.result;
  const read = { host, command, signal, result: runAndCollect(host, { command, ...LIMITS }, signal) };
  reads.add(read);
  return read.result.finally(() => reads.delete(read));
}

function parseUnit(block: string): ShownUnit | [] {
  const get = (key: string): string[] =>
    new RegExp(`^${key}=(.+)$`, 'm').exec(block)?.[1]?.split(' ').map(unquote) ?? [];
  const [id] = get('Id');
  if (id === undefined) return [];
  const isRunning = !/^(ActiveState=(inactive|failed)|SubState=auto-restart)$/m.test(block);
  return { names: [id, ...get('Names')], isRunning, canReload: get('CanReload').includes('yes'), get };
}

/** In a list, systemd quotes a name that has a backslash. */
const unquote = (name: string): string => (name.startsWith('"') ? name.slice(1, -1).replaceAll('\\\\', '\\') : name);
