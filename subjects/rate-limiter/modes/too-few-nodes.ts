import type { EvidenceId } from '../../../src/domain/ids.js';
import { CLUSTER } from '../../../src/domain/ids.js';
import type { Action } from '../../../src/subject/action.js';
import type { Assessment } from '../../../src/subject/candidate.js';
import { verifyCheck } from '../../../src/subject/health-check.js';
import { cite } from '../../redis/diagnosis.js';
import { LABCTL } from '../../shared/processes/labctl.js';
import { getCommands } from '../../shared/processes/manager.js';
import { checkStatus } from '../../shared/processes/status.js';
import { refuted, undecided } from '../../shared/verdicts/assessment.js';
import { allOf, no } from '../../shared/verdicts/verdict.js';
import { callsDecidedCheck, decisionLatencyCheck } from '../checks.js';
import type { LimiterMode } from '../diagnosis.js';
import { describeRedisLoad, listStatusQueries } from '../diagnosis.js';
import { findNode, listFullCaches } from '../state/lookup.js';
import type { LimiterState } from '../state.js';

const addNode: Action<LimiterState> = {
  name: 'add-node',
  describe: (target) => `add the node ${target}`,
  cures: ['too-few-nodes'],
  precondition(state, target) {
    const node = findNode(state, target);
    return node?.isSpare
      ? checkStatus(target, node.witness, (status) => status.state === 'exited')
      : no(`${target} is not a spare node`);
  },
  call: (target) => getCommands(LABCTL, target).start,
  inverse: (_, target) => ({
    kind: 'restore',
    describe: 'stop the added node',
    call: getCommands(LABCTL, target).stop,
  }),
  isDone(state, target) {
    const node = findNode(state, target);
    return node ? checkStatus(target, node.witness) : no(`${target} is not a rate limiter node`);
  },
  timeoutMs: 30_000,
  capacity: 'always',
};

export const tooFewNodes: LimiterMode = {
  id: 'too-few-nodes',
  title: 'the nodes are receiving more calls than they can handle',
  explains: ['bad-decisions'],
  actions: [addNode],
  diagnose({ state }) {
    const queries = listStatusQueries(state);
    return { claim: tooFewNodes.title, queries, assess: (facts) => assess(facts.state, cite(facts, ...queries)) };
  },
  isGone: (state) =>
    allOf(...[decisionLatencyCheck, callsDecidedCheck].map((check) => verifyCheck(check, state, CLUSTER, true))),
};

function assess(state: LimiterState, cited: readonly EvidenceId[]): Assessment {
  const load = describeRedisLoad(state);
  if (listFullCaches(state).length > 0)
    return refuted(`${load}: more nodes would only add load on Redis`, { against: cited });
  if (state.clients.known && state.clients.value.tenants.every(({ failed }) => failed === 0))
    return refuted('no client calls are failing', { against: cited });
  return undecided(load, { checkNext: "CPU usage on the nodes' hosts" }, { for: cited });
}
