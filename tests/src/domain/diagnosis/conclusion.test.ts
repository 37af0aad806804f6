import { describe, expect, it } from '@jest/globals';
import { type ConclusionContext, validateConclusion } from '../../../../src/domain/diagnosis/conclusion.js';
import type { Expectation } from '../../../../src/domain/diagnosis/expectation.js';
import type { NextStep } from '../../../../src/domain/diagnosis/next-step.js';
import { evidenceId, ticketId } from '../../../../src/domain/ids.js';
import { fingerprint, type Severity, type Violation } from '../../../../src/domain/monitor/violation.js';
import { buildEvidence, stateEvidence } from '../hypotheses.js';

type Conclude = Extract<NextStep, { kind: 'conclude' }>;

const violation = (checkName: string, target: string | null, severity: Severity = 'high'): Violation => ({
  invariant: checkName,
  target,
  severity,
  message: `${target ?? 'all'}: ${checkName}`,
  fingerprint: fingerprint('tikv', checkName, target),
  since: '2026-01-01T00:00:00.000Z',
});
const HEALTHY_CONTEXT: ConclusionContext = {
  ticket: ticketId('tikv', 7),
  target: 'tikv-2',
  evidence: [stateEvidence, buildEvidence(2)],
  firstActAt: null,
  broken: [],
  unknown: [],
  expected: [],
  others: [],
};
const claim = (conclusion: Conclude['conclusion'], part: Partial<Conclude> = {}): Conclude => ({
  kind: 'conclude',
  conclusion,
  why: 'so it is',
  evidence: [evidenceId(1)],
  ...part,
});
const getValidationResult = (step: Conclude, part: Partial<ConclusionContext> = {}) => {
  const validation = validateConclusion(step, { ...HEALTHY_CONTEXT, ...part });
  return validation.accepted ? `accepted: ${validation.because}` : validation.reason;
};
const DOWN = violation('store-reachable', 'tikv-2');
const STOPPED: Expectation = { kind: 'planned-stop', target: 'tikv-2', reason: 'tikv-2 exited 0, stopped by request' };
const planned = claim('expected', { expectation: 'planned-stop' });

describe('any conclusion', () => {
  it('must cite evidence from the ticket, all of which must exist', () => {
    expect(getValidationResult(claim('transient', { evidence: [] }))).toBe(
      'a conclusion must cite evidence from this ticket',
    );
    expect(getValidationResult(claim('transient', { evidence: [evidenceId(9)] }))).toBe(
      'a conclusion must cite evidence from this ticket',
    );
    expect(getValidationResult(claim('transient', { evidence: [evidenceId(1), evidenceId(9)] }))).toBe(
      'the conclusion cites evidence that does not exist: e9',
    );
  });

  it.each(['transient', 'expected', 'duplicate', 'monitoring-fault'] as const)(
    'of kind %s cannot close a ticket after an action has started',
    (kind) => {
      expect(getValidationResult(claim(kind), { firstActAt: '2026-01-01T00:00:00.000Z' })).toBe(
        'an action has already started, so this ticket can only be closed by verifying the fix',
      );
    },
  );
});

describe('a transient or monitoring-fault conclusion', () => {
  it.each(['transient', 'monitoring-fault'] as const)(
    'closes a ticket as %s only if the cluster state is complete and healthy',
    (kind) => {
      expect(getValidationResult(claim(kind))).toBe(
        'accepted: all health checks that can open a ticket pass in the latest cluster state',
      );
      expect(getValidationResult(claim(kind), { broken: [DOWN] })).toContain('tikv-2: store-reachable');
      expect(getValidationResult(claim(kind), { unknown: ['pd-quorum'] })).toContain(
        'pd-quorum could not be evaluated',
      );
    },
  );

  it('needs human confirmation while monitoring still shows the violation', () => {
    expect(getValidationResult(claim('monitoring-fault'), { broken: [DOWN] })).toBe(
      'cannot conclude that monitoring is at fault: tikv-2: store-reachable: while the symptom persists, a person must confirm a monitoring fault, so escalate the ticket',
    );
  });
});

describe('a conclusion that the state is expected', () => {
  it('is accepted when Medic detected the expected state and it explains every violation', () => {
    const symptom = violation('regions-no-pending-peer', null, 'medium');
    expect(getValidationResult(planned, { broken: [DOWN, symptom], expected: [STOPPED] })).toBe(
      'accepted: planned-stop: tikv-2 exited 0, stopped by request',
    );
  });

  it.each<[string, Conclude, Partial<ConclusionContext>, string]>([
    [
      'does not specify an expectation',
      claim('expected'),
      { expected: [STOPPED] },
      'to close as expected behaviour, set `expectation` to the reason: `planned-stop`, `cold-start` or `even-by-score`',
    ],
    [
      'is not in the cluster state',
      planned,
      { broken: [DOWN] },
      'cannot close as expected behaviour: the cluster state shows no planned stop for tikv-2',
    ],
    [
      'names a different expectation than the cluster state shows',
      claim('expected', { expectation: 'cold-start' }),
      { expected: [STOPPED] },
      'cannot close as expected behaviour: the cluster state shows no cold start for tikv-2',
    ],
    [
      'concerns a different member than the ticket',
      planned,
      { expected: [{ ...STOPPED, target: 'tikv-3' }] },
      'cannot close as expected behaviour: the cluster state shows no planned stop for tikv-2',
    ],
    [
      'leaves another violation unexplained',
      planned,
      { broken: [DOWN, violation('store-up', 'tikv-0')], expected: [STOPPED] },
      'the planned stop does not explain: tikv-0: store-up',
    ],
    [
      'has no target but a violation has one',
      claim('expected', { expectation: 'cold-start' }),
      { broken: [DOWN], expected: [{ kind: 'cold-start', target: null, reason: 'PD is young' }] },
      'the cold start does not explain: tikv-2: store-reachable',
    ],
    [
      'would dismiss a critical violation',
      planned,
      { broken: [DOWN, violation('regions-have-leader', null, 'critical')], expected: [STOPPED] },
      'cannot close as expected behaviour, because the violation is critical: all: regions-have-leader',
    ],
  ])('is rejected when it %s', (_, step, part, expectedText) => {
    expect(getValidationResult(step, part)).toBe(expectedText);
  });

  it('covers several members that were stopped together', () => {
    const both = [STOPPED, { ...STOPPED, target: 'tikv-3' }];
    expect(
      getValidationResult(planned, { broken: [DOWN, violation('store-reachable', 'tikv-3')], expected: both }),
    ).toMatch(/^accepted/);
  });
});

describe('a conclusion that the ticket is a duplicate', () => {
  const older = { ticket: ticketId('tikv', 5), target: 'tikv-2' };
  const duplicate = (originalTicket = older.ticket) => claim('duplicate', { of: originalTicket });

  it('is accepted for a ticket about the target of a supported cause', () => {
    const seen = { ...HEALTHY_CONTEXT, target: null, others: [older] };
    expect(validateConclusion(duplicate(), { ...seen, causeTargets: ['tikv-2'] }).accepted).toBe(true);
    expect(validateConclusion(duplicate(), { ...seen, causeTargets: ['tikv-3'] }).accepted).toBe(false);
  });

  it('is accepted for an older open ticket with the same target', () => {
    expect(getValidationResult(duplicate(), { broken: [DOWN], others: [older] })).toBe(
      'accepted: tikv/5 is open and is also about tikv-2',
    );
  });

  it.each<[string, Conclude, Partial<ConclusionContext>, string]>([
    ['names no ticket', claim('duplicate'), { others: [older] }, 'a `duplicate` conclusion must name the other ticket'],
    ['names a closed ticket', duplicate(), {}, 'not a duplicate: tikv/5 is not another open ticket for this service'],
    [
      'names its own ticket',
      duplicate(HEALTHY_CONTEXT.ticket),
      { others: [{ ticket: HEALTHY_CONTEXT.ticket, target: 'tikv-2' }] },
      'not a duplicate: tikv/7 is not another open ticket for this service',
    ],
    [
      'names a ticket about a different target',
      duplicate(),
      { others: [{ ...older, target: 'tikv-0' }] },
      'not a duplicate: tikv/5 is about tikv-0, and this ticket is about tikv-2',
    ],
    [
      'has no target to match with the other ticket',
      duplicate(),
      { target: null, others: [{ ...older, target: null }] },
      'not a duplicate: tikv/5 is about no target, and this ticket is about no target',
    ],
    [
      'names a newer ticket, which could create a cycle',
      duplicate(ticketId('tikv', 8)),
      { others: [{ ...older, ticket: ticketId('tikv', 8) }] },
      'not a duplicate: tikv/8 is newer than this ticket',
    ],
  ])('is rejected when it %s', (_, step, part, expectedText) => {
    expect(getValidationResult(step, part)).toBe(expectedText);
  });
});
