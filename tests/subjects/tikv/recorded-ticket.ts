import { createHash } from 'node:crypto';
import { listUnknownChecks } from '../../../activities/health.js';
import type { TimedState } from '../../../bench/recordings/states.js';
import type { Evidence } from '../../../src/domain/diagnosis/evidence.js';
import type { NextStep, ReasonerResult } from '../../../src/domain/diagnosis/next-step.js';
import { INITIAL_PROGRESS, trackClusterState, trackQueryResults } from '../../../src/domain/diagnosis/progress.js';
import { type Call, describeCall, serializeCall } from '../../../src/domain/diagnosis/query.js';
import type { PastProposal, ReasonerInput } from '../../../src/domain/diagnosis/reasoner-input.js';
import { type EvidenceId, evidenceId, instant, ticketId } from '../../../src/domain/ids.js';
import { fingerprint, type Violation } from '../../../src/domain/monitor/violation.js';
import { advanceWatchState, INITIAL_WATCH_STATE } from '../../../src/domain/monitor/watch-state.js';
import { restoreFailureFields } from '../../../src/domain/stored-text.js';
import { createRulesReasoner } from '../../../src/reasoner/rules.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import { PROFILES } from '../../../subjects/tikv/profiles.js';
import { describeReachability } from '../../../subjects/tikv/state/format.js';
import { findStore, getProcessStatus } from '../../../subjects/tikv/state/lookup.js';
import type { TikvState } from '../../../subjects/tikv/state.js';
import { firstAttempt } from '../../support/first-attempt.js';

/**
 * A ticket that Medic would open for a recorded incident. It holds the health check failures that are past their grace
 * period: those of one target, such as a store, plus all that have no target.
 */
export interface OpenedTicket {
  readonly s: number;
  readonly violations: readonly Violation[];
  /**
   * The kind of health check that triggered the ticket. `files` is a check that opens tickets. `shown` is an
   * evidence-only check, which does not open tickets yet but is investigated here as if it did.
   */
  readonly by: 'files' | 'shown';
}

/**
 * Replays recorded cluster states at the production sampling interval, and returns the tickets that Medic would open.
 * Each ticket contains the violations that were active when it opened.
 */
export const listOpenedTickets = (moments: readonly TimedState[]): readonly OpenedTicket[] =>
  monitorRecording(moments, 'files');

/**
 * Like `listOpenedTickets`, but also opens tickets for `DIAGNOSABLE_CHECKS`, which normally only provide evidence.
 * Omits tickets that are not about a specific target, such as a store.
 */
export const listEvidenceOnlyTickets = (moments: readonly TimedState[]): readonly OpenedTicket[] =>
  monitorRecording(moments, 'shown').filter(({ violations }) => violations.some(({ target }) => target !== null));

function monitorRecording(moments: readonly TimedState[], by: OpenedTicket['by']): readonly OpenedTicket[] {
  const { sampleMs, graceSamples, clearSamples } = PROFILES.real.watch;
  const targets = new Set<string | null>();
  const openedTickets: OpenedTicket[] = [];
  let state = INITIAL_WATCH_STATE;
  for (const { s, clusterState } of moments.filter((moment) => moment.s % (sampleMs / 1_000) === 0)) {
    const checks = selectHealthChecks(by).map((healthCheck) => healthCheck.check(clusterState));
    const next = advanceWatchState(state, checks, { subject: 'tikv', at: clusterState.at, graceSamples, clearSamples });
    state = next.state;
    const { active } = next.findings;
    for (const target of new Set(active.map((violation) => violation.target))) {
      if (targets.has(target)) continue;
      targets.add(target);
      openedTickets.push({ s, by, violations: active.filter((v) => v.target === null || v.target === target) });
    }
  }
  return openedTickets;
}

/**
 * Selects the health checks that open tickets. If `by` is `shown`, adds the checks that normally open no ticket, but
 * whose failures name a target that a diagnosis rule can investigate.
 */
const selectHealthChecks = (by: OpenedTicket['by']) =>
  TIKV.checks.filter(({ name, use }) => use === 'files' || (by === 'shown' && DIAGNOSABLE_CHECKS.has(name)));

const DIAGNOSABLE_CHECKS = new Set(['peers-fast', 'store-not-slow', 'leaders-fast', 'leaders-stay', 'store-has-space']);

/**
 * Excludes the scheduler configuration check, because most recordings did not query that configuration. A live PD
 * provides it.
 */
const RECORDED_CHECKS = TIKV.checks.filter(({ name }) => name !== 'orders-as-shipped');

/** The outcome of an investigation. */
export interface InvestigationResult {
  readonly steps: readonly NextStep[];
  readonly last: ReasonerResult;
  /** Seconds from the fault to the end of the investigation. */
  readonly endedAt: number;
  readonly calls: readonly string[];
  /** The longest run of investigation rounds without progress. */
  readonly mostIdle: number;
}

export interface InvestigationOptions {
  readonly moments: readonly TimedState[];
  readonly filed: OpenedTicket;
  readonly proposals?: readonly PastProposal[];
}

/**
 * Runs the diagnosis rules and answers their queries from the recording. Each round advances the recording by one
 * second. As in a real ticket, a repeated query first waits for one polling interval.
 */
export async function investigate({
  moments,
  filed,
  proposals = [],
}: InvestigationOptions): Promise<InvestigationResult> {
  const reasoner = createRulesReasoner({ ...TIKV, checks: RECORDED_CHECKS });
  const bodies = new Map<EvidenceId, string>();
  const evidence: Evidence[] = [];
  const steps: NextStep[] = [];
  const add = (item: Omit<Evidence, 'id'>, body: string) => {
    const id = evidenceId(bodies.size + 1);
    bodies.set(id, body);
    evidence.push(restoreFailureFields({ ...item, id }));
    return id;
  };
  let progress = INITIAL_PROGRESS;
  let maxIdle = 0;
  let waitedS = 0;
  for (let turn = 1; ; turn++) {
    const moment = moments.find(({ s }) => s >= filed.s + turn + waitedS) ?? (moments.at(-1) as TimedState);
    const { clusterState } = moment;
    const stateEvidenceId = add(buildEvidence(clusterState.at, null, 0), JSON.stringify(clusterState));
    const broken = listViolations(clusterState).map((violation) => violation.fingerprint);
    progress = trackClusterState(progress, { broken, unknown: listUnknownChecks(TIKV, clusterState) });
    const reasonerInput = buildReasonerInput({
      turn,
      clusterState,
      stateId: stateEvidenceId,
      filed,
      evidence,
      proposals,
    });
    const last = await reasoner.reason(reasonerInput, {
      body: async (id) => bodies.get(id) ?? throwMissingEvidence(id),
      attempt: firstAttempt(),
    });
    const before = steps.at(-1);
    steps.push(last.nextStep);
    if (last.nextStep.kind !== 'look' || turn > 30)
      return {
        steps,
        last,
        endedAt: moment.s,
        calls: evidence.flatMap(({ call }) => (call ? [describeCall(call)] : [])),
        mostIdle: maxIdle,
      };
    if (isRepeat(last.nextStep, before)) waitedS += PROFILES.real.watch.sampleMs / 1_000;
    const found = last.nextStep.calls.map((call) => {
      const { exit, body, failure, durationMs = 5 } = simulateReply(call, clusterState);
      const sha256 = createHash('sha256').update(body).digest('hex');
      const id = add({ ...buildEvidence(clusterState.at, call, exit), failure, durationMs, sha256 }, body);
      return { call, found: evidence.find((one) => one.id === id) ?? throwMissingEvidence(id) };
    });
    progress = trackQueryResults(progress, found);
    maxIdle = Math.max(maxIdle, progress.idle);
  }
}

/** Checks whether the previous query step already contained all of this step's calls. */
function isRepeat(step: NextStep, before: NextStep | undefined): boolean {
  if (step.kind !== 'look' || before?.kind !== 'look') return false;
  const previousCalls = new Set(before.calls.map(serializeCall));
  return step.calls.every((call) => previousCalls.has(serializeCall(call)));
}

interface TurnContext {
  readonly turn: number;
  readonly clusterState: TikvState;
  readonly stateId: EvidenceId;
  readonly filed: OpenedTicket;
  readonly evidence: readonly Evidence[];
  readonly proposals: readonly PastProposal[];
}

function buildReasonerInput({ turn, clusterState, stateId, filed, evidence, proposals }: TurnContext): ReasonerInput {
  const targets = new Set(filed.violations.map(({ target }) => target));
  return {
    ticket: ticketId('tikv', 1),
    subject: 'tikv',
    environment: 'lab',
    turn,
    at: clusterState.at,
    violations: listViolations(clusterState, filed.by).filter(({ target }) => target === null || targets.has(target)),
    cleared: filed.violations.map((violation) => ({ violation, at: clusterState.at })),
    picture: { evidence: stateId, lines: TIKV.summary(clusterState) },
    expected: TIKV.expectations?.(clusterState) ?? [],
    others: [],
    hypotheses: [],
    evidence: [...evidence],
    proposals,
    refusals: [],
    hints: [],
    left: { turns: 30 - turn, looks: 100, acts: 5, tokens: 0, usd: 0, wallMs: 600_000 },
    agent: 'on-call-triage',
    transcript: null,
  };
}

/** Lists the violations in a single cluster state. */
export function listViolations(state: TikvState, by: OpenedTicket['by'] = 'files'): Violation[] {
  return selectHealthChecks(by).flatMap((healthCheck) =>
    healthCheck.check(state).broken.map((broken) => ({
      ...broken,
      invariant: healthCheck.name,
      fingerprint: fingerprint('tikv', healthCheck.name, broken.target),
      since: state.at,
    })),
  );
}

/** Checks whether the recording has no PD response for this path. */
function isUnrecorded(path: string, { health: { scheduling } }: TikvState): boolean {
  if (path.startsWith('/pd/api/v1/config')) return !scheduling.limits.known;
  if (path.includes('status=paused')) return !scheduling.paused.known;
  return path === '/pd/api/v1/schedulers' && !scheduling.schedulers.known;
}

interface Reply {
  readonly exit: number | null;
  readonly body: string;
  readonly failure?: string;
  readonly durationMs?: number;
}

/** Simulates the cluster's response to a shell command or HTTP request. */
export function simulateReply(call: Call, state: TikvState): Reply {
  if (call.kind === 'shell') return simulateHostReply(call.command, state);
  if (call.api === 'tikv-status') return simulatePortReply(call.node ?? '', state);
  if (isUnrecorded(call.path, state)) return { exit: 404, body: 'not recorded' };
  const isRead = state.health.leadership.known;
  return isRead ? { exit: 200, body: '{}' } : { exit: null, body: '', failure: 'connection refused' };
}

function simulateHostReply(command: string, state: TikvState): Reply {
  const node = /^labctl (?:inspect|logs) (\S+)/.exec(command)?.[1] ?? '';
  if (command === 'labctl ps --json') return { exit: 0, body: JSON.stringify(listNodeStatuses(state)) };
  if (command.startsWith('labctl logs')) return { exit: 0, body: '[INFO] ["tick"]\n' };
  const processStatus = getProcessStatus(state, node);
  return processStatus.known
    ? { exit: 0, body: JSON.stringify({ name: node, ...processStatus.value }) }
    : { exit: 1, body: '' };
}

const listNodeStatuses = ({ health }: TikvState) =>
  [...health.pd, ...health.stores].flatMap(({ name, witness }) => (witness.known ? [{ name, ...witness.value }] : []));

function simulatePortReply(node: string, state: TikvState): Reply {
  const reach = findStore(state, node)?.reach;
  if (!reach?.known) return { exit: null, body: '', failure: 'no answer' };
  if (reach.value.kind === 'answers') return { exit: reach.value.status, body: '', durationMs: reach.value.ms };
  return { exit: null, body: '', failure: describeReachability(reach.value) };
}

function buildEvidence(at: string, call: Call | null, exit: number | null): Omit<Evidence, 'id'> {
  const nothing = { line: '', head: '', tail: '', bytes: 0, sha256: '', redactions: 0, tainted: false };
  return { at: instant(Date.parse(at)), host: 'lab', call, exit, durationMs: 5, ...nothing };
}

function throwMissingEvidence(id: EvidenceId): never {
  throw new Error(`the rules asked for ${id}, which is not in the store`);
}
