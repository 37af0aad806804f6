import type { Target } from '../../../src/domain/ids.js';
import type { Judged } from '../../../src/subject/protocol.js';
import { type ProcessStatus, statusWords } from '../../shared/processes/status.js';
import { no, unknown, yes } from '../../shared/verdicts/judged.js';
import { witnessOf } from '../picture/look-up.js';
import type { RedisPicture } from '../picture.js';

/** What the host says of a node has to hold; without the host's word nothing is known. */
export function witnessed(picture: RedisPicture, node: Target, holds: (status: ProcessStatus) => boolean): Judged {
  const witness = witnessOf(picture, node);
  if (!witness.known) return unknown(`no host status of ${node}: ${witness.reason}`);
  const words = `${node} ${statusWords(witness.value)}`;
  return holds(witness.value) ? yes(words) : no(words);
}

export const processRuns = (picture: RedisPicture, node: Target): Judged =>
  witnessed(picture, node, ({ state }) => state === 'running');
