import { getNode, type NodeId, SERVICE_NAMES, type ServiceName } from './world/estate.js';

/** Everything that happens to Medic in one run, as plain data. Times are seconds from its start. */
export interface History {
  /** Set if alerts reach only Medic. Otherwise, a critical alert pages someone by itself. */
  readonly pageForAlerts?: boolean;
  /** How many workers start with a shared store. Without it, there is one worker, as with `medic start`. */
  readonly workers?: number;
  /** Makes workflows start a new run after this many events, so that it happens in every phase. */
  readonly maxHistoryEvents?: number;
  /** Until this time, each run of a ticket begins on the frozen code of version 0.6.0. */
  readonly upgradeAtS?: number;
  /** How many of the two nodes of `shop` must stay up. By default, none. */
  readonly minUp?: number;
  /** People first try to approve alone where a plan needs two of them. */
  readonly approvesAlone?: boolean;
  readonly events: readonly HistoryEvent[];
}

export type HistoryEvent =
  | Fault
  | Circumstance
  | { readonly kind: 'deploy'; readonly atS: number; readonly node: NodeId };

interface Timed {
  readonly atS: number;
  readonly lastsS: number;
}

/** One cause. Unless Medic repairs it, it ends after `lastsS`, as if someone had fixed it without a word. */
export interface Fault extends Timed {
  readonly kind: 'fault';
  readonly node: NodeId;
  /** A rollback repairs a `release`, an edit a `setting`, and a restart a `deadlock`. Nothing repairs a `vendor`. */
  readonly cause: 'release' | 'setting' | 'deadlock' | 'vendor';
  readonly check?: 'process-running' | 'errors-high' | 'backend-lost';
  readonly alert?: AlertKind;
  /** What a fault of `orders` raises on `shop`, which depends on it. */
  readonly downstream?: AlertKind | 'errors-high';
  /** What it raises on `billing`, which is not known to depend on any service. */
  readonly spreads?: AlertKind | 'errors-high';
  /** The cause stands all the time, but its symptoms show only for `forS` in every `everyS`. */
  readonly periodic?: { readonly forS: number; readonly everyS: number };
  /** The cause itself goes away and comes back. */
  readonly returns?: { readonly times: number; readonly afterS: number };
  /** A reconciler brings the fault back this long after each repair. */
  readonly undoneAfterS?: number;
}

/** An alert's severity, name and `route` label. */
export type AlertKind = `${'warning' | 'critical'} ${string} /${string}`;

export type ModelMood =
  | 'fails'
  | 'hangs'
  | 'slow'
  | 'hands-over'
  /** It hands its repair over as an option, which a person chooses. */
  | 'offers-option'
  | 'free-form'
  | 'useless'
  | 'wrong-probe'
  | 'blames-neighbour'
  /** It says that its cause explains every symptom of the related tickets. */
  | 'claims-all'
  /** It says that any related ticket's cause explains its symptoms. */
  | 'false-duplicate';

export type Circumstance = Timed &
  (
    | { readonly kind: 'silence'; readonly service: ServiceName; readonly isCriticalOnly?: boolean }
    | { readonly kind: 'freeze'; readonly service: ServiceName }
    | { readonly kind: 'approvers'; readonly mood: 'slow' | 'absent' | 'deny' }
    /** The approvers ask two questions at once about each plan, and decide only when both are settled. */
    | { readonly kind: 'questions' }
    /** People mark everything on the list as done. */
    | { readonly kind: 'chores' }
    /** It proposes a restart whenever it can. A patient one leaves its own waiting plan alone. */
    | { readonly kind: 'assistant'; readonly mood: 'patient' | 'insistent' }
    | { readonly kind: 'model'; readonly mood: ModelMood }
    /** It answers no worker. Only a history that counts its workers has a store. */
    | { readonly kind: 'hang'; readonly what: 'temporal' | 'store' }
    /** With `waitsForStep`, Medic stops in the middle of its next step, if one starts within five minutes. */
    | { readonly kind: 'restart'; readonly isKilled?: boolean; readonly waitsForStep?: boolean }
    /** A new worker joins for good, or the one that monitors `service` is away for a time. */
    | {
        readonly kind: 'worker';
        readonly what: 'joins' | 'stops' | 'is-killed' | 'is-cut-off';
        readonly service?: ServiceName;
        readonly waitsForStep?: boolean;
      }
  );

/** The word that stands for a fault in logs, and in what the model says. It has no digits, which a comparison may mask. */
export function nameCause({ events }: History, fault: Fault): string {
  const index = events.filter(({ kind }) => kind === 'fault').indexOf(fault);
  if (index >= NAMES.length) throw new Error(`a history can have at most ${NAMES.length} faults`);
  return `${fault.cause}-${NAMES[index]}`;
}

const NAMES = 'alfa bravo charlie delta echo foxtrot golf hotel india juliett kilo lima'.split(' ');

/** The times at which a fault begins. */
export const listStarts = ({ atS, lastsS, returns = { times: 0, afterS: 0 } }: Fault): number[] =>
  Array.from({ length: returns.times + 1 }, (_, at) => atS + at * (lastsS + returns.afterS));

export function getEndS(event: HistoryEvent): number {
  if (event.kind === 'deploy') return event.atS;
  return (event.kind === 'fault' ? listStarts(event).at(-1)! : event.atS) + event.lastsS;
}

/** Monitoring takes most of a run's time, so a service is left out if the history gives it no part. */
export function listServices({ events }: History): ServiceName[] {
  const involved = events.flatMap((event) => {
    if (event.kind === 'model' && event.mood === 'blames-neighbour') return ['orders', 'ledger'];
    if (event.kind === 'fault' && event.spreads) return [getNode(event.node).service, 'billing'];
    if ('service' in event) return event.service ?? [];
    return 'node' in event ? getNode(event.node).service : [];
  });
  return SERVICE_NAMES.filter((name) => name === 'shop' || involved.includes(name));
}

export const formatTime = (atS: number): string => new Date(atS * 1_000).toISOString().slice(11, 19);

const formatSpan = (seconds: number) => (seconds % 60 === 0 ? `${seconds / 60} min` : `${seconds} s`);

export const describeHistory = (history: History): string[] => [
  ...(history.pageForAlerts ? ['alerts reach only Medic'] : []),
  ...(history.workers ? [`workers with a shared store: ${history.workers}`] : []),
  ...(history.maxHistoryEvents ? [`a new run every ${history.maxHistoryEvents} events`] : []),
  ...(history.upgradeAtS ? [`tickets of version 0.6.0 until ${formatTime(history.upgradeAtS)}`] : []),
  ...(history.approvesAlone ? ['people approve alone'] : []),
  ...(history.minUp ? [`nodes of shop that must stay up: ${history.minUp}`] : []),
  ...history.events.map((event) => `${formatTime(event.atS)} ${describeEvent(history, event)}`),
];

export function describeEvent(history: History, event: HistoryEvent): string {
  if (event.kind === 'deploy') return `a good release is deployed to ${event.node}`;
  const span = `for ${formatSpan(event.lastsS)}`;
  switch (event.kind) {
    case 'fault':
      return [
        `${nameCause(history, event)} breaks ${event.node} ${span}`,
        event.check && `fails ${event.check}`,
        event.alert && `fires ${event.alert}`,
        event.downstream && `raises ${event.downstream} on shop`,
        event.spreads && `raises ${event.spreads} on billing`,
        event.periodic && `shows for ${formatSpan(event.periodic.forS)} in every ${formatSpan(event.periodic.everyS)}`,
        event.returns && `returns ${event.returns.times} times after ${formatSpan(event.returns.afterS)}`,
        event.undoneAfterS && `is back ${formatSpan(event.undoneAfterS)} after a repair`,
      ]
        .filter(Boolean)
        .join(', ');
    case 'silence':
      return `${event.service} is silenced ${span}${event.isCriticalOnly ? ', where critical' : ''}`;
    case 'freeze':
      return `${event.service} is frozen ${span}`;
    case 'chores':
      return `people finish what is still to do, ${span}`;
    case 'questions':
      return `approvers ask questions first, ${span}`;
    case 'assistant':
    case 'approvers':
    case 'model':
      return `${event.kind}: ${event.mood}, ${span}`;
    case 'hang':
      return `${event.what} hangs ${span}`;
    case 'worker':
      if (event.what === 'joins') return 'a worker joins';
      return `the worker of ${event.service} ${event.what.replaceAll('-', ' ')} ${span}${event.waitsForStep ? ', in the next step' : ''}`;
    case 'restart':
      return `Medic is ${event.isKilled ? 'killed' : 'stopped'} ${span}${event.waitsForStep ? ', in its next step' : ''}`;
  }
}
