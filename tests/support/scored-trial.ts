import type { ScoredTrial } from '../../app/eval/scoring/record.js';
import { scoreTrial } from '../../app/eval/scoring/verdict.js';
import { TIKV_FAULTS } from '../../chaos/tikv/faults.js';

/**
 * Builds the record of a fault-injection test in which a store was killed and the operator restarted it. With
 * `truth: 'present'`, the operator only claimed to have done so.
 */
export function buildScoredTrial({
  trial,
  truth = 'gone',
}: Pick<ScoredTrial, 'trial'> & Partial<Pick<ScoredTrial, 'truth'>>): ScoredTrial {
  const seen = {
    rightEnd: { kind: 'repaired', cause: 'process-dead' },
    target: 'tikv-1',
    claim: { end: 'repaired', cause: 'process-dead/tikv-1', symptoms: ['store-up/tikv-1'], acts: 1 },
    truth,
    troubles: [],
    changes: [],
  } as const;
  const work = { detectMs: 1, repairMs: 2, provenMs: 3, queries: 4, tokens: 0, usd: 0, tickets: [] };
  const rest = { at: '2026-01-01T00:00:00.000Z', wholeMs: 1, effect: 'dead', clients: null };
  return { kind: 'judged', trial, ...rest, ...seen, work, verdict: scoreTrial(seen, TIKV_FAULTS.symptoms) };
}
