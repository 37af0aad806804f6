import { describe, expect, it } from '@jest/globals';
import type { ReasonerResult } from '../../../src/domain/diagnosis/next-step.js';
import type { ReasonerInput } from '../../../src/domain/diagnosis/reasoner-input.js';
import { MedicError } from '../../../src/domain/errors.js';
import { ticketId } from '../../../src/domain/ids.js';
import { createRecordedReasoner } from '../../../src/reasoner/recorded.js';
import { firstAttempt } from '../../support/first-attempt.js';

const recordedResult: ReasonerResult = {
  nextStep: { kind: 'escalate', why: 'a person has to look' },
  hypotheses: [],
  reasoner: 'rules',
  model: null,
  requestId: null,
  promptSha: 'abc',
  usage: { inputTokens: 0, outputTokens: 0, usd: 0 },
};
const inputForTurn = (turn: number) => ({ ticket: ticketId('tikv', 4), turn }) as ReasonerInput;
const tools = {
  body: async () => {
    throw new Error('the recorded reasoner reads no evidence');
  },
  attempt: firstAttempt(),
};

describe('replaying recorded results of the model or rules', () => {
  const reasoner = createRecordedReasoner([
    { turn: 1, thought: recordedResult },
    { turn: 3, thought: { ...recordedResult, nextStep: { kind: 'ask', question: 'what now?' } } },
  ]);

  it('returns the result recorded for the same turn', async () => {
    expect(await reasoner.reason(inputForTurn(1), tools)).toEqual({ ...recordedResult, reasoner: 'recorded' });
    expect(await reasoner.reason(inputForTurn(3), tools)).toMatchObject({ nextStep: { kind: 'ask' } });
  });

  it('fails with an error that names a turn with no recording', async () => {
    const failure = await reasoner.reason(inputForTurn(2), tools).catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(MedicError);
    expect(failure).toMatchObject({
      code: 'MEDIC_REASONER_NOTHING_RECORDED',
      message: 'Nothing is recorded for turn 2 of tikv/4; recorded turns: 1, 3',
    });
  });
});
