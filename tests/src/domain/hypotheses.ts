import type { Evidence } from '../../../src/domain/diagnosis/evidence.js';
import { updateHypotheses } from '../../../src/domain/diagnosis/hypotheses.js';
import type { Hypothesis, HypothesisStatus, HypothesisUpdate } from '../../../src/domain/diagnosis/hypothesis.js';
import { evidenceId } from '../../../src/domain/ids.js';

export const dead = { class: 'process-dead', target: 'tikv-2' };
export const frozen = { class: 'process-frozen', target: 'tikv-2' };

/**
 * Builds an update to a hypothesis. The evidence is cited as contradicting the hypothesis if the status is refuted, and
 * as supporting it otherwise.
 */
export const update = (
  cause: typeof dead,
  status: HypothesisStatus,
  confidence: number,
  ids: readonly number[] = [],
): HypothesisUpdate => ({
  cause,
  claim: cause.class,
  status,
  confidence,
  for: status === 'refuted' ? [] : ids.map(evidenceId),
  against: status === 'refuted' ? ids.map(evidenceId) : [],
  because: 'seen',
});

/** Evidence on the ticket: the cluster state e1, and the queries e2 and e3. */
export const known = new Set([1, 2, 3].map(evidenceId));

export const buildHypotheses = (...updates: readonly HypothesisUpdate[]): readonly Hypothesis[] =>
  updateHypotheses([], updates, { turn: 1, known }).hypotheses;

export const buildEvidence = (id: number, part: Partial<Evidence> = {}): Evidence => ({
  id: evidenceId(id),
  at: '2026-01-01T00:00:00.000Z',
  host: 'lab',
  call: { kind: 'shell', host: 'lab', command: 'labctl inspect tikv-2' },
  exit: 0,
  durationMs: 1,
  line: 'exited 137',
  head: '',
  tail: '',
  bytes: 1,
  sha256: 'x',
  redactions: 0,
  tainted: true,
  ...part,
});

export const stateEvidence = buildEvidence(1, { call: null });
