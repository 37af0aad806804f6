import { hashApprovalFacts } from '../../activities/approval-facts-hash.js';
import { buildPolicyInput, decideOnFreshState, type PolicyDecisionDeps } from '../../activities/policy-decision.js';
import { contentFiles } from '../../app/config/content.js';
import type { RunningMedic } from '../../app/instance/bring-up.js';
import { loadAgent } from '../../src/config/agent.js';
import { loadPolicy } from '../../src/config/policy.js';
import { type ApprovalFacts, listChangedFacts, type Step } from '../../src/domain/approval/proposal.js';
import type { ProfileName } from '../../src/domain/profile.js';
import { EMPTY_AUTHORITY } from '../../src/policy/authority.js';
import { evaluatePlanPolicy } from '../../src/policy/evaluate.js';
import { startRounds } from './rounds.js';
import { createSecondObserver } from './second-observer.js';

const EVALUATION_INTERVAL_MS = 1_000;
const TARGET = 'tikv-3';
const CAUSE = { class: 'process-frozen', target: TARGET };

/** Two calls that restart one store of a healthy test cluster. */
const STEPS: readonly Step[] = ['stop', 'start'].map((commandName) => ({
  describe: `${commandName} the store ${TARGET}`,
  action: null,
  target: TARGET,
  call: { kind: 'shell', host: 'lab', command: `labctl ${commandName} ${TARGET}` },
  inverse: { kind: 'none', why: 'the other half of the restart' },
  timeoutMs: 30_000,
}));

export interface ApprovalFactsResult {
  readonly rulings: number;
  readonly hashes: number;
  /**
   * Changes in the cluster's state that would have invalidated an approval of the proposal. Each is mapped to the
   * number of policy evaluations in which it appeared.
   */
  readonly changes: Readonly<Record<string, number>>;
}

/**
 * Evaluates one repair plan against the policy once a second until `stop` is called, and counts the cluster state
 * changes that would invalidate its approval. Load on a healthy test cluster must cause none.
 */
export async function watchApprovalFacts(
  running: RunningMedic,
  profile: ProfileName,
): Promise<{ stop(): Promise<ApprovalFactsResult> }> {
  const subjectContext = createSecondObserver(running, profile);
  const { policyFile, agentFile } = contentFiles();
  const [policy, agent] = await Promise.all([loadPolicy(policyFile), loadAgent(agentFile)]);
  const deps: PolicyDecisionDeps = {
    dispatcher: { countRecentRuns: async () => 0 },
    policy: async () => policy.policy,
    agent: async () => agent,
    authority: async () => EMPTY_AUTHORITY,
    now: Date.now,
    self: { paths: [], endpoints: [], programs: [], pids: [] },
  };
  const rule = () =>
    decideOnFreshState(subjectContext, { now: Date.now }, async (facts) => {
      const buildInput = (step: Step) =>
        buildPolicyInput(deps, subjectContext, { step, phase: 'proposing', cause: CAUSE, agent: agent.name, facts });
      return evaluatePlanPolicy(await Promise.all(STEPS.map(buildInput)));
    });
  const hashes = new Set<string>();
  const changes = new Map<string, number>();
  let first: ApprovalFacts | undefined;
  let rulings = 0;
  const rounds = startRounds(EVALUATION_INTERVAL_MS, async () => {
    const { approvalFacts: basis } = await rule();
    hashes.add(hashApprovalFacts(basis));
    first ??= basis;
    for (const change of listChangedFacts(first, basis)) changes.set(change, (changes.get(change) ?? 0) + 1);
    rulings += 1;
  });
  return {
    async stop() {
      await rounds.stop();
      await subjectContext.observer.close();
      return { rulings, hashes: hashes.size, changes: Object.fromEntries(changes) };
    },
  };
}
