import type { Evidence } from '../../../../src/domain/diagnosis/evidence.js';
import type { Call } from '../../../../src/domain/diagnosis/query.js';
import type { ReasonerInput } from '../../../../src/domain/diagnosis/reasoner-input.js';
import { MedicError } from '../../../../src/domain/errors.js';
import { type EvidenceId, evidenceId, instant, ticketId } from '../../../../src/domain/ids.js';
import type { Violation } from '../../../../src/domain/monitor/violation.js';
import { createRulesReasoner } from '../../../../src/reasoner/rules.js';
import type { Assessment, CandidateCause } from '../../../../src/subject/candidate.js';
import type { DiagnosisRule } from '../../../../src/subject/released.js';
import { definePlugin } from '../../../support/diagnosis.js';
import { firstAttempt } from '../../../support/first-attempt.js';

/** State of a toy service with two lamps, used to show that the rules engine does not depend on TiKV. */
export interface Lamps {
  readonly lit: 'all' | 'some' | 'cannot see';
}

export const NOW = Date.parse('2026-11-30T14:00:00.000Z');
export const STATE_EVIDENCE_ID = evidenceId(1);
export const shellQuery = (command: string): Call => ({ kind: 'shell', host: 'hall', command });
export const dark: Violation = {
  invariant: 'lit',
  target: 'lamp-1',
  severity: 'high',
  message: 'lamp-1 is dark',
  since: instant(NOW - 12_000),
  fingerprint: 'lamps:lit:lamp-1',
};

type PartialAssessment = Partial<Assessment> & Pick<Assessment, 'status'>;

export function buildCandidate(
  name: string,
  assessment: PartialAssessment,
  more: Partial<CandidateCause<Lamps>> = {},
): CandidateCause<Lamps> {
  return {
    cause: { class: name, target: 'lamp-1' },
    claim: `lamp-1: ${name}`,
    queries: [shellQuery('ask'), shellQuery(`ask ${name}`)],
    assess: () => ({
      confidence: 0.9,
      for: [evidenceId(2), STATE_EVIDENCE_ID],
      against: [],
      because: `${name} says so`,
      ...assessment,
    }),
    ...more,
  };
}

export const REPAIR_PLAN = {
  title: 'change the bulb',
  wouldHaveRefuted: 'a bulb that glows',
  effect: 'light',
  risk: 'none',
  steps: [{ kind: 'action', action: 'change-bulb', target: 'lamp-1' }],
} as const;
export const supported = { status: 'supported' } as const;
export const refuted = { status: 'refuted', confidence: 0.02, for: [], against: [evidenceId(2)] } as const;

export function createEngine(...candidates: readonly CandidateCause<Lamps>[]) {
  const rule: DiagnosisRule<Lamps> = {
    name: 'dark',
    matches: (violations) => violations[0]?.target ?? null,
    candidates: () => candidates,
  };
  const service = definePlugin<Lamps>({
    rules: [rule],
    checks: [
      {
        name: 'lit',
        title: 'all lamps are lit',
        use: 'files',
        check: ({ lit }) => ({ invariant: 'lit', known: lit !== 'cannot see', broken: lit === 'some' ? [dark] : [] }),
      },
    ],
    rulesVersion: 'lamps-1',
  });
  return createRulesReasoner(service);
}

export const buildQueryEvidence = (index: number, call: Call, changes: Partial<Evidence> = {}): Evidence => ({
  id: evidenceId(index),
  at: instant(NOW),
  host: 'hall',
  call,
  exit: 0,
  durationMs: 1,
  line: '',
  head: '',
  tail: '',
  bytes: 0,
  sha256: '',
  redactions: 0,
  tainted: false,
  ...changes,
});

export const ALL_QUERY_EVIDENCE = [
  buildQueryEvidence(2, shellQuery('ask')),
  buildQueryEvidence(3, shellQuery('ask burnt')),
  buildQueryEvidence(4, shellQuery('ask unplugged')),
];

export function buildInput(changes: Partial<ReasonerInput> = {}): ReasonerInput {
  return {
    ticket: ticketId('lamps', 1),
    subject: 'lamps',
    environment: 'lab',
    turn: 1,
    agent: 'sitter',
    transcript: null,
    at: instant(NOW + 1_000),
    violations: [dark],
    cleared: [],
    picture: { evidence: STATE_EVIDENCE_ID, lines: ['1 of 2 lamps lit'] },
    expected: [],
    others: [],
    hypotheses: [],
    evidence: ALL_QUERY_EVIDENCE,
    proposals: [],
    refusals: [],
    hints: [],
    left: { turns: 20, looks: 20, acts: 2, tokens: 0, usd: 0, wallMs: 60_000 },
    ...changes,
  };
}

export function runReasoner(
  reasoner: ReturnType<typeof createEngine>,
  given: ReasonerInput,
  state: Lamps = { lit: 'some' },
) {
  const body = async (id: EvidenceId) => {
    if (id === STATE_EVIDENCE_ID) return JSON.stringify(state);
    if (given.evidence.some((one) => one.id === id)) return 'text';
    throw new MedicError('MEDIC_EVIDENCE_MISSING', `no ${id}`);
  };
  return reasoner.reason(given, { body, attempt: firstAttempt() });
}

export const getNextStep = async (reasoner: ReturnType<typeof createEngine>, given: ReasonerInput, state?: Lamps) =>
  (await runReasoner(reasoner, given, state)).nextStep;
