import { formatCause } from '../../../src/domain/diagnosis/cause.js';
import { type Call, serializeCall } from '../../../src/domain/diagnosis/query.js';
import { evidenceId } from '../../../src/domain/ids.js';
import { restoreFailureFields } from '../../../src/domain/stored-text.js';
import { assessCandidates as assessAll } from '../../../src/reasoner/rules/hypotheses.js';
import type { Assessment, Facts } from '../../../src/subject/candidate.js';
import { LABCTL } from '../../../subjects/shared/processes/labctl.js';
import type { ProcessStatus } from '../../../subjects/shared/processes/status.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import { buildStatusPortQuery } from '../../../subjects/tikv/services.js';
import type { TikvState } from '../../../subjects/tikv/state.js';
import { listHypotheses } from '../../support/diagnosis.js';
import { AT, buildKilledStatus, buildProcessStatus } from './states.js';

/** A response to a query. */
export interface Reply {
  readonly call: Call;
  readonly exit: number | null;
  readonly body?: string;
  readonly failure?: string;
}

/** Builds the input for diagnosis rules. The cluster state gets evidence ID e1, and the replies e2, e3 and so on. */
function buildFacts(state: TikvState, replies: readonly Reply[]): Facts<TikvState> {
  return {
    state,
    stateId: evidenceId(1),
    getResponse: (call) => {
      const index = replies.findIndex((reply) => serializeCall(reply.call) === serializeCall(call));
      const reply = replies[index];
      if (!reply) return null;
      const { exit, failure, body = '' } = reply;
      const rest = { line: '', head: '', tail: '', bytes: 0, sha256: '', redactions: 0, tainted: false };
      return {
        evidence: {
          id: evidenceId(index + 2),
          at: AT,
          host: 'lab',
          call,
          exit,
          durationMs: 2,
          ...restoreFailureFields({ failure }),
          ...rest,
        },
        body,
      };
    },
  };
}

/** Returns the `labctl` commands that inspect and control a node in the test lab. */
export const getHostCommands = (node: string) => LABCTL.commands(node)!;

/** Builds the host's status reply for a node. The process is running unless `changes` says otherwise. */
export const hostReply = (changes: Partial<ProcessStatus> = {}, node = 'tikv-2'): Reply => ({
  call: getHostCommands(node).status,
  exit: 0,
  body: JSON.stringify({ name: node, ...buildProcessStatus(changes).value }),
});
export const deadHostReply = (changes: Partial<ProcessStatus> = {}) => hostReply(buildKilledStatus(changes).value);
export const PORT_REFUSED_REPLY: Reply = {
  call: buildStatusPortQuery('tikv-2'),
  exit: null,
  failure: 'connection refused',
};
export const PORT_OK_REPLY: Reply = { call: buildStatusPortQuery('tikv-2'), exit: 200 };

/** Returns a rule's assessment of each candidate cause, keyed by cause name. */
export function assessCandidates(
  state: TikvState,
  replies: readonly Reply[],
  [ruleName, target]: readonly [string, string] = ['store-trouble', 'tikv-2'],
  service = TIKV,
) {
  const hypotheses = assessAll(listHypotheses(service, ruleName, target, state), buildFacts(state, replies));
  const entries = hypotheses.map(({ candidate, assessment }): [string, Assessment] => [
    formatCause(candidate.cause),
    assessment,
  ]);
  return Object.fromEntries(entries);
}
