import type { Agent } from '../../../src/domain/agents/agent.js';
import type { StepPolicyInput } from '../../../src/policy/evaluate.js';
import { listActionsInScope } from '../../../src/subject/agent-scope.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import type { TikvState } from '../../../subjects/tikv/state.js';
import { EMPTY_SELF_SCOPE } from '../../support/empty-self-scope.js';

type PolicyInputOptions = Pick<StepPolicyInput, 'step' | 'cause' | 'policy' | 'now' | 'maxStateAgeMs'> & {
  readonly agent: Agent;
  readonly clusterState: TikvState;
};

/** Builds the policy engine input for a step that is proposed on this cluster state and has not run recently. */
export const buildTikvPolicyInput = ({ agent, clusterState, ...asked }: PolicyInputOptions): StepPolicyInput => ({
  ...asked,
  phase: 'proposing',
  scope: { agent: agent.name, actions: listActionsInScope(agent, TIKV) },
  autonomy: asked.policy.autonomy,
  rules: {
    commandClassifiers: TIKV.commandClassifiers,
    httpClassifiers: TIKV.httpClassifiers,
    self: EMPTY_SELF_SCOPE,
    endpoints: {},
  },
  quorum: TIKV.quorum(clusterState),
  precondition:
    TIKV.actions.find(({ name }) => name === asked.step.action)?.precondition(clusterState, asked.step.target) ?? null,
  recentActs: 0,
  askFirst: null,
  targetFacts: TIKV.identity(clusterState, asked.step.target),
});
