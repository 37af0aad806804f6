import type { Target } from '../domain/ids.js';
import type { WatchTimings } from '../domain/profile.js';
import { attach } from '../subject/attach.js';
import type { CauseUnderVerification, HttpResult, SubjectObserver } from '../subject/observer.js';
import type { OpenSubject, SubjectStateStore } from '../subject/type.js';
import { contributeChecks } from './contribution.js';
import { type Check, type CheckSet, formatMistake, isShipped, listEnabledChecks } from './definition.js';
import { createEvaluator, type Evaluator } from './evaluator.js';
import { type KnownTargets, loadKnownTargets } from './known-targets.js';
import { type ChecksState, CLUSTER, type RecordedTuning } from './outcome.js';
import { formatCheckResponse } from './query.js';
import { describeEvaluation, recordCheck, recordDefinition } from './record.js';
import { createRedactor, type Redactor } from './redactor.js';
import { createRotation, type Rotation } from './rotation.js';
import { createSampler, type FreshnessRule, type Sampler, type SamplerDeps } from './sampler.js';
import { listSourceUses, planSources } from './sources/plan.js';
import { createTuningRecorder, tuneCheck } from './tuning.js';

export interface ChecksDeps extends Omit<SamplerDeps, 'open'> {
  readonly watch: Pick<WatchTimings, 'sampleMs' | 'requestMs'>;
  readonly memory: SubjectStateStore;
  /** The IDs of the checks whose failures a playbook can repair. */
  readonly repairable: ReadonlySet<string>;
  readonly warn: (why: string) => void;
  /**
   * Set if a person is waiting for the result. The evaluation then waits for every source to be read, and ignores each
   * check's `for` duration.
   */
  readonly isOnDemand?: true;
}

/**
 * Adds YAML checks to a monitored service, so that each cluster state includes their results. If there are no YAML
 * checks, `open` is returned unchanged.
 */
export async function openChecks(open: OpenSubject, set: CheckSet, deps: ChecksDeps): Promise<OpenSubject> {
  const checks = listEnabledChecks(set);
  if (checks.length + set.tunings.length + set.mistakes.length === 0) return open;
  const monitor = new CheckMonitor(open, set, await loadKnownTargets(checks, deps.memory), deps);
  const results = checks.map((check) => recordDefinition(check, deps.repairable));
  return attach(open, {
    contribution: contributeChecks({ results, tuned: set.tunings }, open.subject),
    observe: (...args) => monitor.observe(...args),
    answer: (call) => monitor.query(call.path.slice(1), call.node),
    close: () => monitor.close(),
  });
}

/** How long a check that is run on demand waits for its data sources. A query on a host has the same timeout. */
const QUERY_WAIT_MS = 10_000;
const MAX_REMEMBERED_VERIFICATIONS = 100;
/**
 * Maximum cluster size at which a cluster-wide check may read every node on demand. In a larger cluster, the check
 * waits for the scheduled polls.
 */
const MAX_NODES_READ_AT_ONCE = 50;

/** Adds YAML checks to a service's monitoring, by reading their data sources and evaluating them in each sample. */
class CheckMonitor {
  private readonly checks: readonly Check[];
  private readonly sampler: Sampler;
  private readonly evaluator: Evaluator;
  private readonly redactor: Redactor;
  private readonly rotation: Rotation;
  private readonly recordTunings: (state: unknown, nowMs: number) => readonly RecordedTuning[];
  /** For each repair being verified: when this worker began verifying it, and which data sources to read again. */
  private readonly verifications = new Map<
    string,
    { readonly fromMs: number; readonly sources: ReadonlySet<string> }
  >();
  private last: ChecksState | null = null;

  constructor(
    private readonly open: OpenSubject,
    private readonly set: CheckSet,
    private readonly known: KnownTargets,
    private readonly deps: ChecksDeps,
  ) {
    this.checks = listEnabledChecks(set);
    this.sampler = createSampler(set, planSources(set, this.checks), { ...deps, open });
    this.evaluator = createEvaluator({ ignoresFor: deps.isOnDemand, suggestsNames: deps.isOnDemand });
    this.redactor = createRedactor(set.sources.values(), deps.env, deps.now);
    this.rotation = createRotation({ sampleMs: deps.watch.sampleMs, watched: deps.watched });
    const tunings = deps.isOnDemand ? set.tunings.map((one) => ({ ...one, forMs: 0 })) : set.tunings;
    this.recordTunings = createTuningRecorder(open.subject.checks, tunings);
  }

  /**
   * Reads the cluster state and adds the results of the YAML checks. Routine monitoring never waits for a check's data
   * sources, but a sample taken for a ticket waits briefly.
   */
  async observe(...[tier, signal, cause]: Parameters<SubjectObserver<unknown>['observe']>): Promise<unknown> {
    const { now, watch, isOnDemand } = this.deps;
    const startedAtMs = now();
    const waitMs = isOnDemand ? QUERY_WAIT_MS : tier === 'placement' ? watch.requestMs : 0;
    const verified = cause && this.startVerification(cause);
    const freshness = waitMs === 0 ? undefined : this.requireFreshReadings(startedAtMs, verified);
    const [state] = await Promise.all([
      this.open.observer.observe(tier, signal, cause),
      this.sampler.read({ waitMs, freshness }),
      this.redactor.refresh(),
    ]);
    this.sampler.setState(state);
    // Read again to include any nodes that first appeared in the new cluster state.
    await this.sampler.read({ waitMs: isOnDemand ? waitMs : waitMs - (now() - startedAtMs) });
    const decisive = tier === 'placement' ? await this.readDecisiveSources(state, startedAtMs) : undefined;
    this.last = this.evaluateAll(state, { verified, decisive }, cause);
    await this.known
      .save()
      .catch((error: Error) => this.deps.warn(`cannot store the state of the checks: ${error.message}`));
    return { ...(state as object), checks: this.last };
  }

  /** Evaluates one check on demand. */
  async query(id: string, target: Target | undefined): Promise<HttpResult> {
    const check = this.checks.find((one) => one.id === id);
    if (!check) return { status: 404, body: 'there is no YAML check with this ID', node: null };
    if (!this.last) await this.observe('vitals');
    const isAsked = (node: Target | null) => node === null || check.scope === 'cluster' || (target ?? node) === node;
    const sources = new Set(listSourceUses(check).map(({ source }) => source));
    // Reuse recent readings, so that repeated queries read a source at most once per sample interval.
    const oldestMs = this.deps.now() - this.deps.watch.sampleMs;
    const freshness: FreshnessRule = (source, node) =>
      sources.has(source) && isAsked(node) && (check.scope === 'node' || this.canReadAll(node)) ? oldestMs : 0;
    await this.sampler.read({ waitMs: QUERY_WAIT_MS, freshness });
    const reports = this.evaluator
      .evaluate(check, this.sampler.getRound(freshness))
      .filter(({ node }) => isAsked(node?.name ?? null))
      .map((one) => ({ ...one, details: describeEvaluation(one, this.redactor) }));
    if (reports.length === 0) return { status: 404, body: `the check ${id} does not apply to this node`, node: null };
    const notes = [
      `fails when: ${check.when.text}`,
      ...(check.advice === undefined ? [] : [`advice: ${check.advice}`]),
    ];
    return { status: 200, body: formatCheckResponse(reports, notes), node: target ?? null };
  }

  close(): Promise<void> {
    return this.sampler.close();
  }

  /**
   * On the first sample of a verification, resets the time windows of the checks that are failing on the targets being
   * verified. Otherwise, the windows would contain data from the incident until long after the repair.
   *
   * @returns A rule that rejects any reading of those targets that was taken before the repair.
   */
  private startVerification(cause: CauseUnderVerification): FreshnessRule {
    const targets = [cause.target, ...(cause.targets ?? []), CLUSTER];
    const key = `${cause.class} ${cause.target} ${cause.since}`;
    const { fromMs, sources } = this.verifications.get(key) ?? {
      fromMs: this.deps.now(),
      sources: this.listVerifiedSources(cause),
    };
    if (!this.verifications.has(key)) {
      if (this.verifications.size >= MAX_REMEMBERED_VERIFICATIONS) this.verifications.clear();
      this.verifications.set(key, { fromMs, sources });
      for (const { check, target } of this.listTrueConditions())
        if (targets.includes(target)) this.evaluator.restartWindows(check, target, fromMs);
    }
    const isVerified = (node: Target | null) =>
      targets.includes(node ?? CLUSTER) || (cause.target === CLUSTER && this.canReadAll(node));
    return (source, node) => (sources.has(source) && isVerified(node) ? fromMs : 0);
  }

  /**
   * Lists the data sources that must be read again to verify a repair: those of the team's own checks, of the built-in
   * check that reported the problem, and of any built-in check that is currently failing.
   */
  private listVerifiedSources(cause: CauseUnderVerification): ReadonlySet<string> {
    const failing = new Set(this.listTrueConditions().map(({ check }) => check));
    const checks = this.checks.filter((check) => !isShipped(check) || check.id === cause.class || failing.has(check));
    return new Set(checks.flatMap(listSourceUses).map(({ source }) => source));
  }

  /**
   * Checks whether a data source on this node may be read ahead of its schedule for a cluster-wide check. This is
   * allowed in a small cluster. It is always allowed if the source itself is cluster-wide (`node` is `null`).
   */
  private canReadAll(node: Target | null): boolean {
    return node === null || this.sampler.getRound().nodes.length <= MAX_NODES_READ_AT_ONCE;
  }

  /**
   * Returns a rule that forces the data sources to be read again for every failing check and for every repair that is
   * being verified.
   */
  private requireFreshReadings(nowMs: number, verified: FreshnessRule | undefined): FreshnessRule {
    const needed = new Set(
      this.listTrueConditions().flatMap(({ check, target }) =>
        listSourceUses(check).flatMap(({ source }) => [`${source} ${target}`, `${source} ${null}`]),
      ),
    );
    return (source, node) => {
      const verifiedFromMs = verified?.(source, node) ?? 0;
      const isNeeded = needed.has(`${source} ${node}`) || (needed.has(`${source} ${CLUSTER}`) && this.canReadAll(node));
      if (!isNeeded && verifiedFromMs === 0 && !this.deps.isOnDemand) return 0;
      return Math.max(verifiedFromMs, nowMs - this.deps.watch.sampleMs / 2);
    };
  }

  /**
   * Reads the sources on which a policy decision depends, however recently they were polled.
   *
   * @returns A rule that rejects any reading of those sources from before `fromMs`.
   */
  private async readDecisiveSources(state: unknown, fromMs: number): Promise<FreshnessRule | undefined> {
    const definitions = this.checks.map((check) => recordDefinition(check, this.deps.repairable));
    const uses = (this.open.listDecisiveChecks?.(state, definitions) ?? []).flatMap(({ id, target }) =>
      this.checks
        .filter((check) => check.id === id)
        // A call such as `peers()` reads other nodes than the target.
        .flatMap(({ when }) =>
          when.uses.map(({ source }) => ({ source, on: when.terms.length > 0 ? CLUSTER : target })),
        ),
    );
    if (uses.length === 0) return undefined;
    const freshness: FreshnessRule = (source, node) =>
      uses.some((use) => use.source === source && (node === null || use.on === CLUSTER || use.on === node))
        ? fromMs
        : 0;
    // A read that was already in progress may have begun too early. The second pass replaces it.
    await this.sampler.read({ waitMs: QUERY_WAIT_MS, freshness, awaitsOnlyStale: true });
    await this.sampler.read({ waitMs: QUERY_WAIT_MS, freshness, awaitsOnlyStale: true });
    return freshness;
  }

  private listTrueConditions(): readonly { readonly check: Check; readonly target: Target }[] {
    return this.checks.flatMap((check, index) => {
      const { failing = [], pending = [] } = this.last?.results[index] ?? {};
      return [...failing, ...pending].map(({ target }) => ({ check, target }));
    });
  }

  private evaluateAll(
    state: unknown,
    { verified, decisive }: { readonly verified?: FreshnessRule; readonly decisive?: FreshnessRule },
    cause?: CauseUnderVerification,
  ): ChecksState {
    const round = this.sampler.getRound((...read) => Math.max(verified?.(...read) ?? 0, decisive?.(...read) ?? 0));
    const tuned = this.recordTunings(state, round.nowMs);
    const nodes = Object.fromEntries(round.nodes.map(({ name, role }) => [name, role]));
    let failingTargets: ReadonlySet<Target | null> | undefined;
    const context = {
      redactor: this.redactor,
      sources: this.set.sources,
      isVerifying: verified !== undefined,
      repairable: this.deps.repairable,
      wasEverKnown: this.known.has,
      hasPassed: this.known.hasPassed,
      getFailingTargets: () => (failingTargets ??= this.findFailingTargets(state)),
    };
    this.rotation.advance(round);
    const results = this.checks.map((check, index) => {
      const mustBeFresh = this.deps.isOnDemand || check.id === cause?.class;
      const reused = mustBeFresh ? null : this.rotation.reuse(check, index, this.last?.results[index]);
      if (reused) return reused;
      const evaluations = this.evaluator.evaluate(check, round);
      this.known.add(check, evaluations);
      return recordCheck(check, evaluations, context);
    });
    const mistakes = this.set.mistakes
      .slice(0, MAX_RECORDED_MISTAKES)
      .map((one) => this.redactor.redact(formatMistake(one)));
    return { nodes, results, ...(tuned.length > 0 && { tuned }), ...(mistakes.length > 0 && { mistakes }) };
  }

  private findFailingTargets(state: unknown): ReadonlySet<Target | null> {
    const checks = this.open.subject.checks
      .flatMap((check) => tuneCheck(check, this.set.tunings) ?? [])
      .filter(({ use }) => use === 'files');
    return new Set(checks.flatMap((check) => check.check(state).broken.map(({ target }) => target)));
  }
}

const MAX_RECORDED_MISTAKES = 5;
