import type { RegionReport } from '../model.js';
import { Influences } from './influence.js';
import { getSchedulerKind, type OperatorKind } from './kind.js';
import type { StoreLimits } from './limits.js';
import {
  advanceOperator,
  endOperator,
  getCurrentStep,
  getPriorityRank,
  isOperatorStale,
  type Operator,
  type OperatorDraft,
  startOperator,
} from './operator.js';
import { listTargetStores, type Step, validateStep } from './step.js';
import { buildStoreCommand, type StoreCommand } from './store-command.js';
import type { ScheduleTimes } from './times.js';

export interface OperatorControllerOptions {
  readonly times: ScheduleTimes;
  readonly limits: StoreLimits;
  readonly region: (id: number) => RegionReport | undefined;
  /** Checks whether a store can still be the target of an operator step. */
  readonly isAlive: (storeId: number) => boolean;
  readonly nowNs: () => bigint;
  readonly send: (order: StoreCommand) => void;
  /** Called when a scheduling operator starts or ends. */
  readonly onChange: (operator: Operator) => void;
}

/** Result of trying to start a proposed operator (a PD scheduling task). */
export type AddOperatorResult = 'added' | 'region-gone' | 'region-changed' | 'region-busy' | 'store-limited';

interface RunningOperator {
  readonly operator: Operator;
  readonly sentNs: bigint;
}

/**
 * Runs one PD leader's scheduling operators, at most one per region (PD: `operator.Controller`). When a step is due, it
 * is sent to the region's leader. The step is resent on every region heartbeat and on a timer, until a heartbeat shows
 * that it has finished.
 */
export class OperatorController {
  readonly #options: OperatorControllerOptions;
  readonly #running = new Map<number, RunningOperator>();
  /** Operators that have ended. */
  #records: readonly Operator[] = [];

  constructor(options: OperatorControllerOptions) {
    this.#options = options;
  }

  get running(): readonly Operator[] {
    return [...this.#running.values()].map(({ operator }) => operator);
  }

  /** Recently ended operators, oldest first. */
  get records(): readonly Operator[] {
    const { nowNs, times } = this.#options;
    const since = nowNs() - toNanos(times.recordMs);
    this.#records = this.#records.filter(({ endedNs }) => (endedNs ?? 0n) >= since);
    return this.#records;
  }

  has(regionId: number): boolean {
    return this.#running.has(regionId);
  }

  /** Counts the running scheduling tasks of one kind, for comparison with a limit such as `leader-schedule-limit`. */
  count(kind: OperatorKind): number {
    return this.running.filter(({ kinds }) => getSchedulerKind(kinds) === kind).length;
  }

  /** Returns the changes that the running operators have yet to make to each store's leader count and data size. */
  influences(): Influences {
    const influences = new Influences();
    for (const operator of this.running) {
      const report = this.#options.region(operator.regionId);
      if (report !== undefined) influences.addOperator(operator, report);
    }
    return influences;
  }

  /**
   * Starts a proposed operator and sends its first step. If the region already has a running operator of lower
   * priority, the new operator replaces it.
   */
  add(draft: OperatorDraft): AddOperatorResult {
    const refusal = this.#refusal(draft);
    if (refusal !== null) return refusal;
    const { nowNs, times, limits, onChange } = this.#options;
    if (!limits.tryCharge(draft)) return 'store-limited';
    const regionId = draft.report.region.id;
    this.#end(regionId, { status: 'REPLACE', reason: 'replaced by another operator' });
    const operator = startOperator(draft, { nowNs: nowNs(), secondMs: times.secondMs });
    this.#running.set(regionId, { operator, sentNs: 0n });
    onChange(operator);
    this.#look(draft.report, 'push');
    return 'added';
  }

  /** Handles a region heartbeat by advancing or ending the region's operator. */
  handleHeartbeat(report: RegionReport): void {
    this.#look(report, 'heartbeat');
  }

  /** Resends overdue steps, and ends operators that have timed out or whose region no longer exists. */
  push(): void {
    for (const [regionId, { operator, sentNs }] of this.#running) {
      const report = this.#options.region(regionId);
      if (report === undefined) this.#end(regionId, { status: 'CANCEL', reason: 'region not found' });
      else if (this.#options.nowNs() - sentNs >= this.#repeatNs(getCurrentStep(operator))) this.#look(report, 'push');
    }
  }

  /** Cancels a region's operator. Returns `false` if it has none. */
  cancel(regionId: number, reason: string): boolean {
    return this.#end(regionId, { status: 'CANCEL', reason });
  }

  #refusal(draft: OperatorDraft): AddOperatorResult | null {
    const known = this.#options.region(draft.report.region.id);
    if (known === undefined) return 'region-gone';
    const [then, now] = [draft.report.region.epoch, known.region.epoch];
    if (then.version !== now.version || then.confVer !== now.confVer) return 'region-changed';
    const old = this.#running.get(known.region.id);
    return old === undefined || getPriorityRank(draft) > getPriorityRank(old.operator) ? null : 'region-busy';
  }

  #look(report: RegionReport, occasion: 'heartbeat' | 'push'): void {
    const regionId = report.region.id;
    const running = this.#running.get(regionId);
    if (running === undefined) return;
    const { nowNs } = this.#options;
    const operator = advanceOperator(running.operator, report, nowNs());
    this.#running.set(regionId, { operator, sentNs: running.sentNs });
    if (operator.status !== 'STARTED') return this.#file(operator);
    const fault = occasion === 'heartbeat' ? this.#faultOf(operator, report) : null;
    if (fault !== null) this.#end(regionId, { status: 'CANCEL', reason: fault });
    else this.#tell(operator, report);
  }

  #faultOf(operator: Operator, report: RegionReport): string | null {
    const step = getCurrentStep(operator);
    if (step === undefined) return null;
    if (isOperatorStale(operator, report)) return 'stale operator, confver does not meet expectations';
    if (!listTargetStores(step).every(this.#options.isAlive)) return 'target store is down or gone';
    return validateStep(step, report);
  }

  #tell(operator: Operator, report: RegionReport): void {
    const step = getCurrentStep(operator);
    const order = step === undefined ? null : buildStoreCommand(step, report);
    this.#running.set(operator.regionId, { operator, sentNs: this.#options.nowNs() });
    if (order !== null) this.#options.send(order);
  }

  #end(regionId: number, outcome: { readonly status: Operator['status']; readonly reason: string }): boolean {
    const running = this.#running.get(regionId);
    if (running === undefined) return false;
    this.#file(endOperator(running.operator, { ...outcome, nowNs: this.#options.nowNs() }));
    return true;
  }

  #file(operator: Operator): void {
    this.#running.delete(operator.regionId);
    this.#records = [...this.records, operator];
    this.#options.onChange(operator);
  }

  #repeatNs(step: Step | undefined): bigint {
    const { repeatFastMs, repeatSlowMs } = this.#options.times;
    return toNanos(step?.kind === 'add-learner' || step?.kind === 'remove-peer' ? repeatSlowMs : repeatFastMs);
  }
}

function toNanos(ms: number): bigint {
  return BigInt(Math.round(ms * 1e6));
}
