import type { RegionReport } from '../model.js';
import { getCheckerPauseKey } from '../pauses.js';
import { findRangeHoles, getReportedRatio, type RegionCache } from '../regions.js';
import { findEnabledEntry } from '../scheduler-entries.js';
import type { Command } from '../state.js';
import { checkJointState } from './checkers/joint-state.js';
import { checkRule } from './checkers/rule.js';
import { ClusterSnapshot, type SchedulingInput } from './cluster-snapshot.js';
import { StoreLimits } from './limits.js';
import { buildManualDraft, type ManualOperatorRequest } from './manual-operators.js';
import type { Operator } from './operator.js';
import { type AddOperatorResult, OperatorController } from './operators.js';
import { buildRunningSchedulers, type RunningScheduler } from './running.js';
import type { ScheduleView } from './schedule-view.js';
import type { SchedulingRound } from './scheduler.js';
import { EVICT_SLOW_STORE, getEvictedSlowStore, selectSlowStoreToEvict } from './schedulers/slow-store.js';
import type { StoreCommand } from './store-command.js';
import { getScheduleTimings, type ScheduleTimes } from './times.js';

const TYPE = 'evict-slow-store';

/**
 * Tracks when a slow store's eviction began (PD: `lastSlowStoreCaptureTS`). The time is stored only in the PD leader's
 * memory. The evicted store is recorded in the Raft log, so the next PD leader continues the eviction. The new leader
 * does not know the start time, so it ends the eviction as soon as the store recovers.
 */
export class SlowStoreWatch {
  #sinceNs = 0n;

  /** Returns the command that starts or ends an eviction, or `null` if nothing should change. */
  check(survey: ClusterSnapshot, { recoveryMs }: ScheduleTimes): Command | null {
    const entry = findEnabledEntry(survey.scene.state.schedulers, EVICT_SLOW_STORE);
    if (entry === undefined) return null;
    const restMs = entry.recoverySeconds === undefined ? recoveryMs : entry.recoverySeconds * 1_000;
    const heldNs = survey.scene.nowNs - this.#sinceNs;
    const held = getEvictedSlowStore(survey);
    const wanted = selectSlowStoreToEvict(survey, { hasRested: heldNs >= BigInt(Math.round(restMs * 1e6)) });
    if (wanted === held) return null;
    this.#sinceNs = wanted === null ? 0n : survey.scene.nowNs;
    return { kind: 'hold-store', type: TYPE, storeIds: wanted === null ? [] : [wanted] };
  }
}

/** Factor by which the backoff interval grows (PD: `scheduleIntervalFactor`). */
const BACKOFF_FACTOR = 1.3;

interface BackoffState {
  readonly ms: number;
  readonly untilMs: number;
}

/** Exponential backoff, up to a maximum, for schedulers that find no work. Finding work resets the backoff. */
class SchedulerBackoff {
  readonly #times: Pick<ScheduleTimes, 'roundMs' | 'longestRestMs'>;
  readonly #rests = new Map<string, BackoffState>();

  constructor(times: Pick<ScheduleTimes, 'roundMs' | 'longestRestMs'>) {
    this.#times = times;
  }

  isBackingOff(name: string, nowMs: number): boolean {
    return nowMs < (this.#rests.get(name)?.untilMs ?? 0);
  }

  recordRound(name: string, { found, nowMs }: { readonly found: boolean; readonly nowMs: number }): void {
    const { roundMs, longestRestMs } = this.#times;
    const ms = found
      ? 0
      : Math.min(longestRestMs, Math.max(roundMs, (this.#rests.get(name)?.ms ?? 0) * BACKOFF_FACTOR));
    this.#rests.set(name, { ms, untilMs: nowMs + ms });
  }
}

/**
 * Fraction of regions, overall and per store, that must have reported before PD starts scheduling (PD:
 * `collectFactor`).
 */
const PREPARED_RATIO = 0.8;

export interface SchedulingOptions {
  /** Returns the leader's current view of the cluster. */
  readonly getClusterView: () => SchedulingInput;
  /** Returns an ID for a new peer, or `null` while a new block of IDs is being reserved. */
  readonly allocatePeerId: () => number | null;
  /** Returns a random number in [0, 1). */
  readonly random: () => number;
  readonly send: (order: StoreCommand) => void;
  /**
   * Proposes a command to the Raft group on a best-effort basis. A lost command is proposed again in the next round.
   */
  readonly tryPropose: (command: Command) => void;
  /** Called when a scheduling operator starts or ends. */
  readonly onChange: (operator: Operator) => void;
}

/**
 * Runs scheduling for one PD leader and keeps its state in memory. Checkers and schedulers create operators, and region
 * heartbeats advance the operators through their steps.
 */
export class Scheduling implements ScheduleView {
  readonly #options: SchedulingOptions;
  readonly #times: ScheduleTimes;
  readonly #limits: StoreLimits;
  readonly #operators: OperatorController;
  readonly #slowStore = new SlowStoreWatch();
  readonly #rests: SchedulerBackoff;
  readonly #sinceNs: bigint;
  #isPrepared = false;
  #leaders: ReadonlyMap<number, number> = new Map();
  /** Cached cluster snapshot, or `null` after a change has invalidated it. */
  #survey: ClusterSnapshot | null = null;

  constructor(options: SchedulingOptions) {
    const { getClusterView, send, onChange } = options;
    this.#options = options;
    this.#times = getScheduleTimings(getClusterView().times);
    this.#sinceNs = getClusterView().nowNs;
    this.#rests = new SchedulerBackoff(this.#times);
    this.#limits = new StoreLimits({
      minuteMs: this.#times.limitMinuteMs,
      state: () => getClusterView().state,
      nowMs: () => this.#nowMs(),
    });
    this.#operators = new OperatorController({
      times: this.#times,
      limits: this.#limits,
      region: (id) => getClusterView().regions.get(id),
      isAlive: (storeId) => isAlive(this.#recentSnapshot(), storeId),
      nowNs: () => getClusterView().nowNs,
      send,
      onChange: (operator) => {
        this.#survey = null;
        onChange(operator);
      },
    });
  }

  get operators(): readonly Operator[] {
    return this.#operators.running;
  }

  get records(): readonly Operator[] {
    return this.#operators.records;
  }

  get prepared(): boolean {
    const { nowNs, regions, times } = this.#options.getClusterView();
    const ledForMs = Number((nowNs - this.#sinceNs) / 1_000_000n);
    this.#isPrepared ||= isReadyToSchedule(regions, { ledForMs, coldStartMs: times.coldStartMs });
    return this.#isPrepared;
  }

  /** Handles an accepted region heartbeat. Advances the region's operator, or runs the checkers if it has none. */
  handleHeartbeat(report: RegionReport): void {
    this.#operators.handleHeartbeat(report);
    if (this.#operators.has(report.region.id)) return;
    const round = this.#round(this.#recentSnapshot());
    if (this.#acts(round.survey)) this.#check(round, report);
  }

  /** Runs one scheduling round, which resends overdue steps, checks every region and runs every scheduler. */
  tick(): void {
    this.#operators.push();
    const survey = this.#lookAround();
    if (!this.#acts(survey)) return;
    this.#watchSlowStore(survey);
    for (const report of survey.reports) this.#check(this.#round(survey), report);
    for (const scheduler of buildRunningSchedulers(survey.scene.state.schedulers)) this.#run(scheduler, survey);
    this.#leaders = new Map(survey.stores.map(({ id, totals }) => [id, totals.leaderCount]));
  }

  /** Starts a manually requested operator, even while schedulers are paused. */
  addManualOperator(request: ManualOperatorRequest): AddOperatorResult | 'not-built' {
    const draft = buildManualDraft(this.#round(this.#lookAround()), request);
    return draft === null ? 'not-built' : this.#operators.add(draft);
  }

  /** Cancels a region's operator. Returns `false` if it has none. */
  cancel(regionId: number): boolean {
    return this.#operators.cancel(regionId, 'cancelled by admin');
  }

  #acts(survey: ClusterSnapshot): boolean {
    return this.prepared && !survey.isEnabled('halt-scheduling');
  }

  #check(round: SchedulingRound, report: RegionReport): void {
    const { survey } = round;
    if (report.leader === null || this.#operators.has(report.region.id)) return;
    const joint = this.#isPaused(survey, getCheckerPauseKey('joint-state')) ? null : checkJointState(round, report);
    if (joint !== null) return void this.#operators.add(joint);
    if (this.#isPaused(survey, getCheckerPauseKey('rule'))) return;
    if (this.#operators.count('replica') >= survey.getNumericSetting('replica-schedule-limit')) return;
    const draft = checkRule(round, report);
    if (draft !== null) this.#operators.add(draft);
  }

  #run({ name, counts, rests, run }: RunningScheduler, survey: ClusterSnapshot): void {
    if (
      this.#isPaused(survey, name) ||
      this.#operators.count(counts) >= survey.getNumericSetting(`${counts}-schedule-limit`)
    )
      return;
    if (rests === 'when-idle' && this.#rests.isBackingOff(name, this.#nowMs())) return;
    const added = run(this.#round(survey)).filter((draft) => this.#operators.add(draft) === 'added');
    this.#rests.recordRound(name, { found: added.length > 0, nowMs: this.#nowMs() });
  }

  #watchSlowStore(survey: ClusterSnapshot): void {
    if (this.#isPaused(survey, EVICT_SLOW_STORE)) return;
    const command = this.#slowStore.check(survey, this.#times);
    if (command !== null) this.#options.tryPropose(command);
  }

  #lookAround(): ClusterSnapshot {
    this.#survey = new ClusterSnapshot(this.#options.getClusterView());
    return this.#survey;
  }

  /**
   * Returns the cached cluster snapshot, which is at most one scheduling round old. Takes a new snapshot if an operator
   * has started or ended, or if PD's replicated state has changed.
   */
  #recentSnapshot(): ClusterSnapshot {
    const { state } = this.#options.getClusterView();
    return this.#survey !== null && this.#survey.scene.state === state ? this.#survey : this.#lookAround();
  }

  #round(survey: ClusterSnapshot): SchedulingRound {
    return {
      survey,
      influences: this.#operators.influences(),
      limits: this.#limits,
      previousLeaderCount: (id) => this.#leaders.get(id) ?? survey.store(id)?.totals.leaderCount ?? 0,
      isBusy: (regionId) => this.#operators.has(regionId),
      allocatePeerId: this.#options.allocatePeerId,
      random: this.#options.random,
    };
  }

  #isPaused({ scene }: ClusterSnapshot, name: string): boolean {
    return scene.pauses.getActivePause(name, scene.nowNs) !== null;
  }

  #nowMs(): number {
    return Number(this.#options.getClusterView().nowNs / 1_000_000n);
  }
}

/** Checks whether a store can still be the target of an operator step. */
function isAlive(survey: ClusterSnapshot, storeId: number): boolean {
  const store = survey.store(storeId);
  return store !== undefined && store.meta.state !== 'Tombstone' && store.hearing !== 'down';
}

/**
 * Checks whether a new PD leader can start scheduling. It waits until enough regions have sent a heartbeat and the
 * known regions cover the whole key space, but no longer than `coldStartMs`.
 */
export function isReadyToSchedule(
  regions: RegionCache,
  { ledForMs, coldStartMs }: { readonly ledForMs: number; readonly coldStartMs: number },
): boolean {
  if (ledForMs >= coldStartMs) return true;
  return getReportedRatio(regions) >= PREPARED_RATIO && findRangeHoles(regions).length === 0;
}
