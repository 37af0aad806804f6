import { prepareChanges } from '../../../../src/changes/prepare.js';
import { getChangeFacts } from '../../../../src/changes/verify-step.js';
import type { Change } from '../../../../src/domain/changes/change.js';
import type { Evidence } from '../../../../src/domain/diagnosis/evidence.js';
import { type Call, type HttpCall, serializeCall } from '../../../../src/domain/diagnosis/query.js';
import { evidenceId, instant } from '../../../../src/domain/ids.js';
import type { Violation } from '../../../../src/domain/monitor/violation.js';
import { evaluateStepPolicy } from '../../../../src/policy/evaluate.js';
import { assessCandidates } from '../../../../src/reasoner/rules/hypotheses.js';
import { checkCommandsExist } from '../../../../src/subject/action-fit.js';
import { listCandidates } from '../../../../src/subject/diagnosis.js';
import type { OpenDeps, OpenSubject } from '../../../../src/subject/type.js';
import { openService } from '../../../../subjects/service/open.js';
import { openInPods } from '../../../../subjects/shared/pods/open.js';
import { RULES } from '../../../src/policy/rules.js';
import { type MockCluster, NOW_MS } from './mock-cluster.js';

export function createDeps(now = () => NOW_MS): OpenDeps {
  const createStore = (stored: unknown = null) => ({
    read: async () => stored,
    async write(value: unknown) {
      stored = JSON.parse(JSON.stringify(value));
    },
  });
  return {
    profile: 'real',
    hosts: new Map(),
    env: {},
    memory: createStore(),
    podMemory: createStore(),
    warn() {},
    now,
  };
}

/** Sets up monitoring of a service that runs in `statefulset/web`, and reads its state once. */
export async function openWeb(
  cluster: MockCluster,
  {
    minUp,
    deps = createDeps(),
    workloads = ['statefulset/web'],
  }: { minUp?: number; deps?: OpenDeps; workloads?: string[] } = {},
) {
  const kubernetes = { namespace: 'db', workloads };
  const settings = { name: 'web', type: 'service', hosts: [], kubernetes, minUp };
  const open = await openInPods(kubernetes, deps, (pods) => openService(settings, deps, pods), cluster);
  await open.observer.observe('vitals');
  return open;
}

export const listViolations = ({ subject }: OpenSubject, state: unknown): readonly Violation[] =>
  subject.checks.flatMap((healthCheck) =>
    healthCheck.check(state).broken.map((failure) => ({
      ...failure,
      invariant: healthCheck.name,
      fingerprint: `${healthCheck.name}:${failure.target}`,
      since: instant(NOW_MS),
    })),
  );

/** Diagnoses the failing health checks with the built-in rules. Returns the possible causes, likeliest first. */
export async function diagnose(open: OpenSubject, cluster: MockCluster) {
  const state = await open.observer.observe('placement');
  const violations = listViolations(open, state);
  const candidates = listCandidates({ service: open.subject, state, violations });
  const bodies = new Map<string, string>();
  for (const call of candidates.flatMap(({ queries }) => queries))
    if (call.kind === 'http')
      bodies.set(serializeCall(call), call.api === 'workloads' ? (await open.observer.http(call)).body : cluster.log);
  const getResponse = (call: Call) => {
    const body = bodies.get(serializeCall(call));
    return body === undefined ? null : { evidence: { id: evidenceId(2), exit: 200 } as Evidence, body };
  };
  return assessCandidates(candidates, { state, stateId: evidenceId(1), getResponse })
    .map(({ candidate, assessment }) => ({ ...candidate, ...assessment, name: candidate.cause.class }))
    .sort((a, b) => b.confidence - a.confidence);
}

/**
 * Returns the policy decision for `proposed`: the name of a built-in action, a typed change, or a raw command or API
 * request. `overrides` replaces parts of the policy's input.
 */
export async function decide(open: OpenSubject, target: string, proposed: string | Call | Change, overrides = {}) {
  const { subject } = open;
  const state = await open.observer.observe('placement');
  const action = subject.actions.find(({ name }) => name === proposed);
  const cause = { class: 'bad-rollout', target };
  const drafts = [
    ...(action ? [{ kind: 'action', action: action.name, target } as const] : []),
    ...(proposed.object ? [{ kind: 'change', describe: '', target, change: proposed } as const] : []),
  ];
  const changes = await prepareChanges(drafts, { open, planId: 'p', journalDir: '', self: RULES.self, secrets: [] });
  if ('code' in changes) return { kind: 'forbidden', ...changes };
  const refusal = checkCommandsExist({ service: subject, state, cause, drafts });
  if (refusal) return refusal;
  const step = changes.get(0) ?? {
    describe: '',
    action: action?.name ?? null,
    target,
    call: action?.call(target, state) ?? (proposed as Call),
    inverse: action?.inverse(state, target) ?? { kind: 'irreversible', why: '' },
    timeoutMs: 1_000,
  };
  const quorum = subject.quorum(state);
  const { ruling, approvalFacts } = evaluateStepPolicy({
    step,
    changeFacts: step.change && getChangeFacts(open, state, step, step.change),
    phase: 'proposing',
    cause,
    scope: { agent: 'on-call-triage', actions: [] },
    autonomy: 'ask',
    policy: { version: 1, environment: 'test', autonomy: 'ask', preApproved: [] },
    rules: { ...subject, self: RULES.self, endpoints: {} },
    quorum,
    precondition: action?.precondition(state, target) ?? null,
    recentActs: 0,
    askFirst: action?.requiresApproval?.(state, target, 0) ?? null,
    now: quorum.observedAt,
    maxStateAgeMs: 5_000,
    targetFacts: subject.identity(state, target),
    ...overrides,
  });
  return { ...ruling, approvalFacts, step, call: step.call as HttpCall, inverse: step.inverse };
}
