import type { Target } from '../domain/ids.js';
import type { Gauge } from '../domain/monitor/health.js';
import type { WatchTimings } from '../domain/profile.js';
import { attach } from '../subject/attach.js';
import { type ChecksState, CLUSTER, type RecordedCheck, type RecordedTuning } from '../subject/check-outcome.js';
import type { CauseUnderVerification, HttpResult, SubjectObserver } from '../subject/observer.js';
import type { OpenSubject, SubjectStateStore } from '../subject/type.js';
import { contributeChecks } from './contribution.js';
import {
  type Check,
  type CheckSet,
  coversNode,
  formatMistake,
  isPolled,
  isShipped,
  listEnabledChecks,
} from './definition.js';
import { createEvaluator, type Evaluator, type Round } from './evaluator.js';
import { createFactFinder, FACTS, type FactFinder } from './facts.js';
import { listCheckGauges } from './gauges.js';
import { HistoryKeeper, type HistoryKeeperDeps } from './history-keeper.js';
import { type KnownTargets, loadKnownTargets } from './known-targets.js';
import { canExplain } from './modes.js';
import type { CheckResponse } from './query.js';
import {
  describeAdvice,
  describeEvaluation,
  describeFailedRead,
  type RecordContext,
  recordCheck,
  recordDefinitions,
} from './record.js';
import { createRedactor, type Redactor } from './redactor.js';
import { createRotation, type Rotation } from './rotation.js';
import { createSampler, type FreshnessRule, type Sampler, type SamplerDeps } from './sampler.js';
import { listSourceUses, planSources } from './sources/plan.js';
import { createReachRecorder } from './sources/reach.js';
import { createTuningRecorder, tuneCheck } from './tuning.js';

export interface ChecksDeps extends Omit<SamplerDeps, 'open'>, HistoryKeeperDeps {
  readonly watch: Pick<WatchTimings, 'sampleMs' | 'requestMs'>;
  readonly memory: SubjectStateStore;
  /** Set if a person is waiting. The evaluation then waits for every source and ignores `for` durations. */
  readonly isOnDemand?: true;
}

/** Adds the results of the YAML checks to each cluster state. Returns `open` itself if there are none. */
export async function openChecks(open: OpenSubject, set: CheckSet, deps: ChecksDeps): Promise<OpenSubject> {
  const checks = listEnabledChecks(set);
  if (checks.length + set.tunings.length + set.mistakes.length === 0 && !set.facts?.length) return open;
  const monitor = new CheckMonitor(open, set, await loadKnownTargets(checks, deps.memory), deps);
  return attach(open, {
    contribution: contributeChecks(recordDefinitions(set), open.subject),
    observe: (...args) => monitor.observe(...args),
    answer: (call) => monitor.query(call.path.slice(1), call.node),
    onSample(state, results) {
      open.onSample?.(state, results);
      monitor.keeper.onSample();
    },
    saveHistory: () => monitor.keeper.saveAll(),
    close: () => Promise.all([monitor.close(), monitor.keeper.close()]),
  });
}

/** How long a check that is run on demand waits for its data sources. A query on a host has the same timeout. */
const QUERY_WAIT_MS = 10_000;
const MAX_REMEMBERED_VERIFICATIONS = 100;
/** In a larger cluster, an on-demand check of the whole cluster waits for the scheduled polls. */
const MAX_NODES_READ_AT_ONCE = 50;

interface Read {
  readonly source: string;
  readonly target: Target;
}

const listReads = (check: Check, target: Target): readonly Read[] =>
  listSourceUses(check).map(({ source }) => ({ source, target }));

class CheckMonitor {
  readonly keeper: HistoryKeeper;
  private readonly checks: readonly Check[];
  private readonly modes: readonly Check[];
  private readonly sampler: Sampler;
  private readonly facts: FactFinder;
  private readonly evaluator: Evaluator;
  private readonly redactor: Redactor;
  private readonly rotation: Rotation;
  private readonly recordReach: ReturnType<typeof createReachRecorder>;
  private readonly recordTunings: (state: unknown, nowMs: number) => readonly RecordedTuning[];
  /** For each repair being verified, a rule that rejects readings from before this worker began to verify it. */
  private readonly verifications = new Map<string, { readonly fromMs: number; readonly rule: FreshnessRule }>();
  private last: ChecksState | null = null;

  constructor(
    private readonly open: OpenSubject,
    private readonly set: CheckSet,
    private readonly known: KnownTargets,
    private readonly deps: ChecksDeps,
  ) {
    const enabled = listEnabledChecks(set);
    this.checks = enabled.filter(({ symptom }) => !symptom);
    this.modes = enabled.filter(({ symptom }) => symptom);
    this.sampler = createSampler(set, planSources(set, enabled), { ...deps, open });
    this.facts = createFactFinder(set, open, this.sampler);
    this.evaluator = createEvaluator({ ignoresFor: deps.isOnDemand, suggestsNames: deps.isOnDemand });
    this.keeper = new HistoryKeeper(this.evaluator.history, enabled, deps);
    this.redactor = createRedactor(set.sources.values(), deps.env, deps.now);
    this.recordReach = createReachRecorder(set, open.hosts.size > 0, this.redactor);
    this.rotation = createRotation({ sampleMs: deps.watch.sampleMs, watched: deps.watched });
    const tunings = deps.isOnDemand ? set.tunings.map((one) => ({ ...one, forMs: 0 })) : set.tunings;
    this.recordTunings = createTuningRecorder(open.subject.checks, tunings);
  }

  /** Routine monitoring never waits for a check's data sources, but a sample for a ticket waits briefly. */
  async observe(
    ...[tier, signal, cause, scope, suspects]: Parameters<SubjectObserver<unknown>['observe']>
  ): Promise<unknown> {
    const { now, watch, isOnDemand } = this.deps;
    const startedAtMs = now();
    const ticketWaitMs = tier === 'placement' ? watch.requestMs : 0;
    // A decision about single hosts reads no check besides the decisive ones, which are awaited below.
    const waitMs = isOnDemand ? QUERY_WAIT_MS : scope?.hosts ? 0 : ticketWaitMs;
    const verified = cause && this.startVerification(cause);
    const freshness = waitMs === 0 ? undefined : this.requireFreshReadings(startedAtMs, verified);
    const [observed] = await Promise.all([
      this.open.observer.observe(tier, signal, cause, scope, suspects),
      this.sampler.read({ waitMs, freshness }),
      this.redactor.refresh(),
    ]);
    this.sampler.setState(observed);
    await this.keeper.load(() => this.sampler.getRound().nodes.map(({ name }) => name));
    // Read again to include any nodes that first appeared in the new cluster state.
    await this.sampler.read({ waitMs: isOnDemand ? waitMs : waitMs - (now() - startedAtMs) });
    const decisive = tier === 'placement' ? await this.readDecisiveSources(observed, startedAtMs) : undefined;
    const usable: FreshnessRule = (...read) => Math.max(verified?.(...read) ?? 0, decisive?.(...read) ?? 0);
    const state = await this.facts.apply(observed, { usable, waitMs: Math.max(waitMs, ticketWaitMs) });
    const context = this.createRecordContext(state, verified !== undefined);
    const checks = this.evaluateChecks(state, this.sampler.getRound(usable), context, cause);
    this.last = checks;
    const listTargets = (mode: Check) =>
      tier === 'placement' && !scope ? this.listSuspectedTargets(mode, state, checks, cause) : [];
    const modes = await this.evaluateModes(listTargets, usable, context);
    await this.known
      .save()
      .catch((error: Error) => this.deps.warn(`cannot store the state of the checks: ${error.message}`));
    return { ...(state as object), checks: modes.length > 0 ? { ...checks, modes } : checks };
  }

  async query(id: string, target: Target | undefined): Promise<HttpResult> {
    const check = [...this.checks, ...this.modes].find((one) => one.id === id);
    if (!check) return { status: 404, body: 'there is no YAML check with this ID', node: null };
    if (!this.last) await this.observe('vitals');
    // Reuse recent readings, so that repeated queries read a source at most once per sample interval.
    const asked = check.scope === 'cluster' ? CLUSTER : (target ?? CLUSTER);
    const freshness = this.requireReads(listReads(check, asked), this.deps.now() - this.deps.watch.sampleMs);
    await this.readAfresh(freshness);
    const round = this.sampler.getRound(freshness);
    const evaluations = this.evaluator
      .evaluate(check, round)
      .filter((one) => asked === CLUSTER || one.target === asked);
    const results = evaluations.map((one) => ({
      verdict: one.verdict,
      target: one.target,
      details: describeEvaluation(one, this.redactor),
      error: describeFailedRead(check, one, round, this.redactor),
    }));
    if (results.length === 0) return { status: 404, body: `the check ${id} does not apply to this node`, node: null };
    const response: CheckResponse = {
      results,
      failsWhen: check.when.text,
      ...(results.some(({ verdict }) => verdict !== 'unknown') && {
        advice: describeAdvice(check, evaluations, this.redactor),
      }),
    };
    return { status: 200, body: JSON.stringify(response, null, 2), node: target ?? null };
  }

  close(): Promise<void> {
    return this.sampler.close();
  }

  /**
   * On the first sample of a verification, restarts the time windows that would otherwise hold data from the incident.
   * The sources to read again are those of the cause, of the failing checks and of all the team's own checks.
   */
  private startVerification(cause: CauseUnderVerification): FreshnessRule {
    const key = `${cause.class} ${cause.target} ${cause.since}`;
    const started = this.verifications.get(key);
    const targets = [cause.target, ...(cause.targets ?? []).filter((target) => target !== CLUSTER)];
    if (started) {
      // A repair is itself a change. Its restart must not complete a count of restarts that the fault began.
      for (const { check, target } of this.listTrueConditions())
        if (targets.includes(target) && check.terms.some(({ kind }) => kind === 'changes'))
          this.evaluator.history.restartWindows(check, target, started.fromMs);
      return started.rule;
    }
    const fromMs = this.deps.now();
    const modes = this.modes.filter(({ id }) => id === cause.class).map((check) => ({ check, target: cause.target }));
    const failing = [...this.listTrueConditions(), ...modes];
    for (const { check, target } of failing)
      if (target === CLUSTER || targets.includes(target)) this.evaluator.history.restartWindows(check, target, fromMs);
    const others = this.checks.filter((check) => !isShipped(check) || check.id === cause.class);
    const checks = [...new Set([...failing.map(({ check }) => check), ...others])];
    const reads = checks.flatMap((check) => targets.flatMap((target) => listReads(check, target)));
    const rule = this.requireReads(reads, fromMs);
    if (this.verifications.size >= MAX_REMEMBERED_VERIFICATIONS) this.verifications.clear();
    this.verifications.set(key, { fromMs, rule });
    return rule;
  }

  /** Forces the sources to be read again for every failing check and every repair that is being verified. */
  private requireFreshReadings(nowMs: number, verified: FreshnessRule | undefined): FreshnessRule {
    const oldestMs = nowMs - this.deps.watch.sampleMs / 2;
    const reads = this.listTrueConditions().flatMap(({ check, target }) => listReads(check, target));
    const failing = this.requireReads(reads, oldestMs);
    return (source, node) => {
      const verifiedFromMs = verified?.(source, node) ?? 0;
      return verifiedFromMs > 0 || this.deps.isOnDemand ? Math.max(verifiedFromMs, oldestMs) : failing(source, node);
    };
  }

  /** Returns a rule that rejects readings from before `oldestMs`, for these sources and targets only. */
  private requireReads(reads: readonly Read[], oldestMs: number, maxNodes = MAX_NODES_READ_AT_ONCE): FreshnessRule {
    const needed = new Set(reads.flatMap(({ source, target }) => [`${source} ${target}`, `${source} ${null}`]));
    const canReadAll = () => this.sampler.getRound().nodes.length <= maxNodes;
    return (source, node) =>
      needed.has(`${source} ${node}`) || (needed.has(`${source} ${CLUSTER}`) && canReadAll()) ? oldestMs : 0;
  }

  /**
   * Reads the sources on which a policy decision depends, however recently they were polled.
   *
   * @returns A rule that rejects any reading of those sources from before `fromMs`.
   */
  private async readDecisiveSources(state: unknown, fromMs: number): Promise<FreshnessRule | undefined> {
    const definitions = recordDefinitions(this.set).results;
    const reads = (this.open.listDecisiveChecks?.(state, definitions) ?? []).flatMap(({ id, target }) => {
      const checks = id === FACTS ? (this.set.facts ?? []) : this.checks.filter((check) => check.id === id);
      // A call such as `peers()` reads other nodes than the target.
      return checks.flatMap(({ when: { uses, terms } }) =>
        uses.map(({ source }) => ({ source, target: terms.length > 0 ? CLUSTER : target })),
      );
    });
    if (reads.length === 0) return undefined;
    const freshness = this.requireReads(reads, fromMs, Number.POSITIVE_INFINITY);
    await this.readAfresh(freshness);
    return freshness;
  }

  /** A read that was already in progress may have begun too early. The second pass replaces it. */
  private async readAfresh(freshness: FreshnessRule): Promise<void> {
    await this.sampler.read({ waitMs: QUERY_WAIT_MS, freshness, awaitsOnlyStale: true });
    await this.sampler.read({ waitMs: QUERY_WAIT_MS, freshness, awaitsOnlyStale: true });
  }

  private listTrueConditions(): readonly { readonly check: Check; readonly target: Target }[] {
    return this.checks.flatMap((check, index) => {
      const { failing = [], pending = [] } = this.last?.results[index] ?? {};
      return [...failing, ...pending].map(({ target }) => ({ check, target }));
    });
  }

  private evaluateChecks(
    state: unknown,
    round: Round,
    context: RecordContext,
    cause?: CauseUnderVerification,
  ): ChecksState {
    const tuned = this.recordTunings(state, round.nowMs);
    const nodes = Object.fromEntries(round.nodes.map(({ name, role }) => [name, role]));
    this.rotation.advance(round);
    const gauges: Gauge[] = [];
    const basicGauges: Gauge[] = [];
    const isCovered: Round['isCovered'] = (check, target) => {
      if (!check.isBasic) return false;
      const node = round.nodes.find(({ name }) => name === target) ?? null;
      if (this.known.has(check, { target, node })) return false;
      return target === CLUSTER ? context.getFailingTargets().size > 0 : context.getFailingTargets().has(target);
    };
    const withCover = { isCovered, ...round };
    const results = this.checks.map((check, index) => {
      const mustBeFresh = this.deps.isOnDemand || check.id === cause?.class;
      const reused = mustBeFresh ? null : this.rotation.reuse(check, index, this.last?.results[index]);
      if (reused) return reused;
      const evaluations = this.evaluator.evaluate(check, withCover);
      this.known.add(check, evaluations);
      const isTrue = evaluations.some(({ verdict }) => verdict === 'failing' || verdict === 'pending');
      const graphed = listCheckGauges(check, evaluations, this.redactor);
      this.rotation.noteEvaluated(check, graphed.length > 0);
      if (isTrue) gauges.unshift(...graphed);
      else (check.isBasic ? basicGauges : gauges).push(...graphed);
      return recordCheck(check, evaluations, context);
    });
    gauges.push(...basicGauges);
    const mistakes = this.set.mistakes
      .slice(0, MAX_RECORDED_MISTAKES)
      .map((one) => this.redactor.redact(formatMistake(one)));
    return {
      nodes,
      results,
      reach: this.recordReach(round),
      ...(gauges.length > 0 && { gauges: gauges.slice(0, MAX_GAUGES) }),
      ...(tuned.length > 0 && { tuned }),
      ...(mistakes.length > 0 && { mistakes }),
    };
  }

  /** Lists the targets on which a mode could be causing a failure, or the one on which its repair is being verified. */
  private listSuspectedTargets(
    mode: Check,
    state: unknown,
    { nodes }: ChecksState,
    cause?: CauseUnderVerification,
  ): readonly Target[] {
    if (cause) return cause.class === mode.id ? [cause.target] : [];
    const places = [
      ...this.open.subject.checks.flatMap(({ name, check }) =>
        mode.symptom?.includes(name) ? check(state).broken : [],
      ),
      ...this.listTrueConditions().filter(({ check }) => mode.symptom?.includes(check.id)),
    ];
    const covered = this.sampler.getRound().nodes.flatMap((node) => (coversNode(mode, node) ? node.name : []));
    return (mode.scope === 'cluster' ? [CLUSTER] : covered)
      .filter((one) => places.some(({ target }) => canExplain(one, target, nodes)))
      .slice(0, MAX_NODES_READ_AT_ONCE);
  }

  private async evaluateModes(
    listTargets: (mode: Check) => readonly Target[],
    usable: FreshnessRule,
    context: RecordContext,
  ): Promise<readonly RecordedCheck[]> {
    const { now, watch } = this.deps;
    const suspects = this.modes.map((mode) => ({ mode, targets: listTargets(mode) }));
    const reads = suspects.flatMap(({ mode, targets }) => targets.flatMap((target) => listReads(mode, target)));
    const freshness = this.requireReads(reads, now() - watch.sampleMs / 2);
    if (reads.length > 0) await this.sampler.read({ waitMs: watch.requestMs, freshness, awaitsOnlyStale: true });
    const [round, fresh] = [this.sampler.getRound(usable), this.sampler.getRound(freshness)];
    return suspects.map(({ mode, targets }) => {
      // A polled mode is evaluated in every sample, which fills its time windows.
      const all = targets.length > 0 || isPolled(mode) ? this.evaluator.evaluate(mode, round) : [];
      const asked = all.filter(({ target }) => targets.includes(target));
      const isOutdated = asked.some(({ node }) =>
        listSourceUses(mode).some(({ source }) => fresh.getReading(source, node).kind === 'waiting'),
      );
      const recorded = { ...recordCheck(mode, asked, context), targets: asked.map(({ target }) => target) };
      return isOutdated ? { ...recorded, isOutdated } : recorded;
    });
  }

  private createRecordContext(state: unknown, isVerifying: boolean): RecordContext {
    const { redactor, known, set, open } = this;
    const listFailingTargets = () =>
      open.subject.checks
        .flatMap((check) => tuneCheck(check, set.tunings) ?? [])
        .flatMap(({ use, check }) => (use === 'files' ? check(state).broken.map(({ target }) => target) : []));
    let failingTargets: ReadonlySet<Target | null> | undefined;
    const getFailingTargets = () => (failingTargets ??= new Set(listFailingTargets()));
    return { redactor, known, sources: set.sources, isVerifying, getFailingTargets };
  }
}

const MAX_RECORDED_MISTAKES = 5;
const MAX_GAUGES = 30;
