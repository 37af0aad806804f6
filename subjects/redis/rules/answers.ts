import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { EvidenceId, Target } from '../../../src/domain/ids.js';
import type { Facts } from '../../../src/subject/protocol.js';
import type { NodeFacts } from '../../shared/processes/assess.js';
import { toldLog, toldStatus } from '../../shared/processes/told.js';
import { doesAnswer, nodeNamed } from '../picture/look-up.js';
import type { RedisPicture } from '../picture.js';
import { managerOf, processOf } from '../processes.js';

export type RedisFacts = Facts<RedisPicture>;

/** What its host and our own client say of one server or Sentinel. */
export function factsOf(facts: RedisFacts, node: Target): NodeFacts {
  const { picture, pictureId } = facts;
  const found = nodeNamed(picture, node);
  return {
    ...{ node, pictureId },
    host: toldStatus(facts, managerOf(picture), processOf(picture, node).status),
    doesAnswer: found !== null && doesAnswer(found),
  };
}

/** The last lines of its log. */
export const logOf = (facts: RedisFacts, node: Target) =>
  toldLog(facts, managerOf(facts.picture), processOf(facts.picture, node).log);

/** The id of an answer of a server, to be cited beside the picture that says the same; `null`: it gave none. */
export function citationOf(facts: RedisFacts, call: HttpCall): EvidenceId | null {
  const answer = facts.answer(call);
  return answer && answer.evidence.exit === 200 ? answer.evidence.id : null;
}
