import pTimeout from 'p-timeout';
import type { NewChange } from '../domain/change-log/logged-change.js';
import { instant, isImplicitSubject } from '../domain/ids.js';
import type { ChangeLog } from './change-log.js';

/** A change that Medic has seen itself. Its `key` need only be unique within the service. */
export interface SeenChange extends Omit<NewChange, 'environment' | 'source' | 'service' | 'ticket' | 'url'> {
  /** Set if another tool recorded the change, such as `Flux`. */
  readonly source?: string;
  /** Set if it concerns every service on the host. It is then logged once for all of them. */
  readonly isHostWide?: boolean;
  /** The program that made it, if Kubernetes recorded one. */
  readonly changedBy?: string;
  /** Names what changed, if that may keep changing, like a process in a crash loop. */
  readonly series?: string;
}

/** Never throws, and waits only briefly. Returns `false` if the log could not be written in that time. */
export type LogSeen = (changes: readonly SeenChange[]) => Promise<boolean>;

interface Scope extends Pick<NewChange, 'environment' | 'service'> {
  readonly now: () => number;
  readonly warn: (why: string) => void;
}

/** After this many changes, a series is left out of the log until it has been quiet for `SERIES_GAP_MS`. */
const MAX_IN_SERIES = 5;
const SERIES_GAP_MS = 30 * 60_000;
const MAX_REMEMBERED = 500;
/** Hosts and Kubernetes give times in whole seconds. */
const CLOCK_SLACK_MS = 2_000;
/** A change whose time is less certain than this is not credited to a step. */
const MAX_UNCERTAINTY_MS = 60_000;
const MAX_STEP_MS = 60 * 60_000;
const MAX_STEPS = 100;
/** Samples, comparisons and steps wait for the log. */
const WRITE_TIMEOUT_MS = 3_000;

type StepTime = Pick<NewChange, 'service' | 'host' | 'ticket' | 'notBefore' | 'at'>;

/** A step is logged when it ends, and its effects can be seen before that. */
const runningSteps = new WeakMap<ChangeLog, Set<Omit<StepTime, 'at'> & Pick<NewChange, 'environment'>>>();

/** Opens the log for what Medic sees of one service. It tells the effects of Medic's own steps from other changes. */
export function openSeenLog(log: ChangeLog, { environment, service, now, warn }: Scope): LogSeen {
  const handled = new Set<string>();
  const series = new Map<string, { readonly count: number; readonly atMs: number }>();

  async function findStep(change: SeenChange): Promise<StepTime | undefined> {
    const [fromMs, toMs] = [Date.parse(change.notBefore ?? change.at), Date.parse(change.at)];
    if (change.source || (change.changedBy ?? 'medic') !== 'medic' || toMs - fromMs > MAX_UNCERTAINTY_MS)
      return undefined;
    const running = [...(runningSteps.get(log) ?? [])]
      .filter((step) => step.environment === environment)
      .map((step) => ({ ...step, at: instant(now()) }));
    const { changes } = await log.list({
      environment,
      ...(change.host ? { hosts: [change.host] } : { services: [service ?? ''] }),
      sinceMs: fromMs - CLOCK_SLACK_MS,
      untilMs: toMs + MAX_STEP_MS,
      limit: MAX_STEPS,
    });
    // A service's step is not credited with what happens to its neighbour. A host's own ticket can change either.
    const mayExplain = (step: StepTime) =>
      !service || change.isHostWide || step.service === service || isImplicitSubject(step.service ?? '');
    return [...running, ...changes.filter(({ kind }) => kind === 'repair')].find(
      (step) =>
        (change.host ? step.host === change.host && mayExplain(step) : step.service === service) &&
        Date.parse(step.notBefore ?? step.at) - CLOCK_SLACK_MS <= toMs &&
        fromMs <= Date.parse(step.at) + CLOCK_SLACK_MS,
    );
  }

  async function record(change: SeenChange): Promise<void> {
    const { isHostWide, changedBy, series: name, source = 'Medic', ...fields } = change;
    const step = await findStep(change);
    // The step's own entry already says so.
    if (step && change.kind === 'restart' && (!service || step.service === service)) return;
    for (const [key, { atMs }] of series) if (now() - atMs > SERIES_GAP_MS) series.delete(key);
    const count = (series.get(`${change.host} ${name}`)?.count ?? 0) + 1;
    const cause = step ? " (during Medic's repair)" : changedBy ? ` (by ${changedBy})` : '';
    const owner = isHostWide ? undefined : service;
    if (count <= MAX_IN_SERIES)
      await log.record({
        ...fields,
        key: JSON.stringify(['seen', owner, change.host, change.kind, change.key]),
        summary:
          change.summary + cause + (count === MAX_IN_SERIES ? '. It keeps changing; repeats are not logged' : ''),
        environment,
        source,
        service: owner,
        ticket: step?.ticket,
      });
    if (name !== undefined) series.set(`${change.host} ${name}`, { count, atMs: now() });
  }

  async function recordAll(changes: readonly SeenChange[]): Promise<boolean> {
    try {
      for (const change of changes) {
        const key = `${change.host} ${change.kind} ${change.key}`;
        if (handled.has(key)) continue;
        await record(change);
        if (handled.size >= MAX_REMEMBERED) handled.clear();
        handled.add(key);
      }
      return true;
    } catch (error) {
      warn(`could not log a change: ${String(error)}`);
      return false;
    }
  }

  let overdue = 0;
  return async (changes) => {
    // While the store hangs, further writes would only pile up.
    if (overdue > 0) return false;
    const writing = recordAll(changes);
    const giveUp = () => {
      overdue += 1;
      void writing.then(() => (overdue -= 1));
      return false;
    };
    return pTimeout(writing, { milliseconds: WRITE_TIMEOUT_MS, fallback: giveUp });
  };
}

/**
 * Notes that one of Medic's steps has begun. Call the result when it has ended, with its summary, or with `null` if
 * nothing ran. That never throws, because the step's outcome matters more than its entry.
 */
export function beginStep(
  log: ChangeLog,
  step: Pick<NewChange, 'key' | 'environment' | 'service' | 'host' | 'ticket' | 'author'>,
  { now, warn }: Pick<Scope, 'now'> & Partial<Pick<Scope, 'warn'>>,
): (summary: string | null) => Promise<void> {
  const begun = { ...step, notBefore: instant(now()) };
  const running = runningSteps.get(log) ?? new Set();
  runningSteps.set(log, running.add(begun));
  return async (summary) => {
    if (summary !== null)
      await pTimeout(log.record({ ...begun, at: instant(now()), kind: 'repair', source: 'Medic', summary }), {
        milliseconds: WRITE_TIMEOUT_MS,
      }).catch((error: unknown) => warn?.(`could not log a step of ${step.ticket}: ${String(error)}`));
    running.delete(begun);
  };
}
