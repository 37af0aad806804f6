import { sleep, workflowInfo } from '@temporalio/workflow';
import type { Evidence } from '../src/domain/diagnosis/evidence.js';
import { MAX_QUESTION_TURNS, pursueQuestion, type QuestionProgress } from '../src/domain/diagnosis/question-loop.js';
import type { ReasonerInput } from '../src/domain/diagnosis/reasoner-input.js';
import { instant } from '../src/domain/ids.js';
import { isAlert, keepStarts } from '../src/domain/monitor/violation.js';
import { toStoredInput } from '../src/domain/stored-keys.js';
import { toAnswer } from '../src/domain/ticket/follow-up.js';
import { type AskedQuestion, getReadId, toFailedAnswer } from '../src/domain/ticket/question.js';
import { catchActivityFailure, queryActivities, questionActivities, reasonerActivities } from './activity-options.js';
import { followOwner } from './on-owner.js';

const REPEAT_QUERIES_AFTER_MS = 5_000;

/**
 * Answers one question about an open or closed ticket. It works on a copy of the ticket and sends it nothing, so the
 * plan, the approvals and the phase cannot change. Its reads and model calls are made in the ticket's name.
 */
export async function question(asked: AskedQuestion): Promise<void> {
  const progress: QuestionProgress = { queries: [], hypotheses: [], transcript: null, usd: 0 };
  const found = await catchActivityFailure(findAnswer(asked, progress));
  const said = found.ok ? found.value : toFailedAnswer(found.why);
  const answer = { ...said, reads: progress.queries, usd: progress.usd };
  await questionActivities.saveAnswer({ question: asked, answer });
  if (asked.thread) await questionActivities.postAnswer(asked);
}

async function findAnswer(asked: AskedQuestion, progress: QuestionProgress) {
  const { input, scope, ownerQueue } = await questionActivities.openQuestion(asked);
  followOwner(input.subject, ownerQueue);
  progress.hypotheses = input.hypotheses;
  let reads = 0;
  const nextRead = () => ({ ticket: asked.ticket, id: getReadId(asked.number, ++reads) });
  const listEvidence = (): Evidence[] => [...input.evidence, ...progress.queries];

  async function observe() {
    // Naming this run keeps the activity from looking for a reset of the ticket.
    const seen = await queryActivities.lookAtPicture({ ...nextRead(), ...scope, knownRestart: workflowInfo().runId });
    progress.queries.push(seen.evidence);
    return seen;
  }

  let state = await observe();
  const buildInput = (turn: number): ReasonerInput => ({
    ...input,
    turn,
    at: instant(Date.now()),
    violations: [...keepStarts(state.broken, input.violations), ...input.violations.filter(isAlert)],
    picture: { evidence: state.evidence.id, lines: state.lines },
    expected: state.expected,
    neighbours: state.neighbours,
    hypotheses: progress.hypotheses,
    evidence: listEvidence(),
    transcript: progress.transcript,
    left: { ...input.left, turns: MAX_QUESTION_TURNS - turn, usd: Math.max(0, input.left.usd - progress.usd) },
  });
  const result = await pursueQuestion(progress, {
    sampleMs: REPEAT_QUERIES_AFTER_MS,
    buildInput,
    think: (turn) => reasonerActivities.think({ digest: toStoredInput(turn), pictureSha: state.evidence.sha256 }),
    query: (call) => queryActivities.look({ ...nextRead(), call }),
    async observe() {
      state = await observe();
    },
    pause: (forMs) => sleep(forMs),
    // The rules have taken over, and they cannot read the question.
    isOver: ({ model }) => model === null,
  });
  return toAnswer(result, listEvidence());
}
