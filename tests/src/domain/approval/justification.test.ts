import { describe, expect, it } from '@jest/globals';
import {
  listMissingJustification,
  listUnrefutedUpstream,
  listUpstreamDoubts,
  reviewDraft,
} from '../../../../src/domain/approval/justification.js';
import type { ProposalDraft } from '../../../../src/domain/approval/proposal.js';
import type { Evidence } from '../../../../src/domain/diagnosis/evidence.js';
import type { Hypothesis } from '../../../../src/domain/diagnosis/hypothesis.js';
import { evidenceId } from '../../../../src/domain/ids.js';
import { buildEvidence, buildHypotheses, dead, frozen, stateEvidence, update } from '../hypotheses.js';

const DRAFT: ProposalDraft = {
  title: 'start tikv-2',
  cause: dead,
  evidence: [evidenceId(2)],
  test: { evidence: evidenceId(2), wouldHaveRefuted: 'a process that runs' },
  alternative: { cause: frozen, why: 'there is no process' },
  effect: 'it serves again',
  risk: 'none',
  steps: [{ kind: 'action', action: 'start-store', target: 'tikv-2' }],
};
const CAUSES = ['process-dead', 'process-frozen', 'link-loss'];
const withRefutationTest = (evidence: number, wouldHaveRefuted = 'a process that runs') => ({
  test: { evidence: evidenceId(evidence), wouldHaveRefuted },
});
const alternative = (name: string, why = 'no') => ({ alternative: { cause: { ...dead, class: name }, why } });

const validHypotheses = buildHypotheses(update(dead, 'supported', 0.9, [1, 2]), update(frozen, 'refuted', 0.02, [2]));
const collectedEvidence = [stateEvidence, buildEvidence(2), buildEvidence(3)];

describe('proposal validation before the policy decision', () => {
  it('accepts a well-founded proposal', () => {
    expect(
      listMissingJustification(DRAFT, { hypotheses: validHypotheses, evidence: collectedEvidence, causes: CAUSES }),
    ).toEqual([]);
    expect(
      listMissingJustification(DRAFT, { hypotheses: validHypotheses, evidence: collectedEvidence, causes: [] }),
    ).toEqual([]);
  });

  it('needs no alternative cause', () => {
    const hypotheses = buildHypotheses(update(dead, 'supported', 0.9, [2]));
    const grounds = { hypotheses, evidence: collectedEvidence, causes: CAUSES };
    const draft = { ...DRAFT, alternative: undefined };
    expect(listMissingJustification(draft, grounds)).toEqual([]);
  });

  it('does not accept a document as the refutation test', () => {
    const call = { kind: 'http', api: 'knowledge', method: 'GET', path: '/open?name=lag' } as const;
    const evidence = [stateEvidence, { ...buildEvidence(2), call, exit: 200 }];
    expect(listMissingJustification(DRAFT, { hypotheses: validHypotheses, evidence, causes: CAUSES })).toEqual([
      expect.stringContaining('not of a document'),
    ]);
  });

  it.each<[string, Partial<ProposalDraft>, readonly Hypothesis[], readonly Evidence[], string]>([
    [
      'names a cause that is not among the hypotheses',
      { cause: { class: 'link-loss', target: 'tikv-2' } },
      validHypotheses,
      collectedEvidence,
      'no hypothesis names the cause link-loss/tikv-2',
    ],
    [
      'names a cause that is not defined for the service',
      { cause: { class: 'gremlins', target: 'tikv-2' } },
      buildHypotheses(update({ class: 'gremlins', target: 'tikv-2' }, 'supported', 0.9, [2])),
      collectedEvidence,
      'Medic has no built-in check for the cause gremlins, so the proposal needs a probe (a query that shows whether the fault is present)',
    ],
    [
      'names the cause `other`, regardless of confidence',
      { cause: { class: 'other', target: 'tikv-2' } },
      buildHypotheses(
        update({ class: 'other', target: 'tikv-2' }, 'supported', 1, [2]),
        update(frozen, 'refuted', 0, [2]),
      ),
      collectedEvidence,
      'a fix for an unknown cause (`other`) cannot be verified, so no action is allowed',
    ],
    [
      'relies on a hypothesis that is still open',
      {},
      buildHypotheses(update(dead, 'open', 0.9, [2]), update(frozen, 'refuted', 0, [2])),
      collectedEvidence,
      'hypothesis H1 is open, but must be supported by evidence',
    ],
    [
      'does not rely on the leading hypothesis',
      {},
      buildHypotheses(update(dead, 'supported', 0.5, [2]), update(frozen, 'supported', 0.9, [2])),
      collectedEvidence,
      'H1 is not the leading hypothesis (leading: H2)',
    ],
    ['cites no evidence', { evidence: [] }, validHypotheses, collectedEvidence, 'the proposal cites no evidence'],
    [
      'cites evidence that does not exist',
      { evidence: [evidenceId(9)] },
      validHypotheses,
      collectedEvidence,
      'the proposal cites evidence that does not exist: e9',
    ],
    [
      'names a cluster state as its test',
      withRefutationTest(1),
      validHypotheses,
      collectedEvidence,
      'the proposal cites e1 as the query that tested its cause, but that evidence is a cluster state, not a query',
    ],
    [
      'names a query that got no response as its test',
      {},
      validHypotheses,
      [stateEvidence, buildEvidence(2, { exit: null, failure: 'refused' })],
      'the proposal cites e2 as the query that tested its cause, but that evidence is a query that got no response',
    ],
    [
      'names a test that does not exist',
      withRefutationTest(9),
      validHypotheses,
      collectedEvidence,
      'the proposal cites e9 as the query that tested its cause, but that evidence does not exist',
    ],
    [
      'names a test that its hypothesis does not cite',
      withRefutationTest(3),
      validHypotheses,
      collectedEvidence,
      'the proposal cites e3 as the query that tested its cause, but hypothesis H1 does not cite that query',
    ],
    [
      'does not say what would have refuted it',
      withRefutationTest(2, ' '),
      validHypotheses,
      collectedEvidence,
      'the proposal does not say what result in e2 would have refuted H1',
    ],
    [
      'names no test',
      { test: undefined as never },
      validHypotheses,
      collectedEvidence,
      'the proposal names no query that could have refuted H1',
    ],
    [
      'names its own cause as the alternative',
      alternative('process-dead'),
      validHypotheses,
      collectedEvidence,
      "the proposal's alternative cause is the same as its proposed cause",
    ],
    [
      'names an alternative that is not among the hypotheses',
      alternative('link-loss'),
      validHypotheses,
      collectedEvidence,
      "the proposal's alternative cause, link-loss/tikv-2, is not a hypothesis on this ticket",
    ],
    [
      'names an alternative for which no evidence is cited',
      {},
      buildHypotheses(update(dead, 'supported', 0.9, [2]), update(frozen, 'open', 0.3)),
      collectedEvidence,
      "no evidence is cited for or against the proposal's alternative cause, H2",
    ],
    [
      'does not say why the alternative is ruled out',
      alternative('process-frozen', ''),
      validHypotheses,
      collectedEvidence,
      'the proposal does not say why H2 is not the cause',
    ],
    ['has no steps', { steps: [] }, validHypotheses, collectedEvidence, 'the proposal has no steps'],
  ])('rejects a proposal that %s', (_, part, hypotheses, evidence, expectedText) => {
    expect(
      listMissingJustification({ ...DRAFT, ...part }, { hypotheses: hypotheses, evidence, causes: CAUSES }),
    ).toContain(expectedText);
  });
});

describe("a model's proposal", () => {
  const probe = { call: { kind: 'shell', host: 'lab', command: 'ps' }, faultWhen: { result: 'fails' } } as const;
  const readFrom = (n: number, api: string): Evidence => ({
    ...buildEvidence(n),
    call: { kind: 'http', api, method: 'GET', path: '/' },
  });
  const evidence = [...collectedEvidence, readFrom(4, 'knowledge'), readFrom(5, 'changes')];
  const review = (part: Partial<ProposalDraft>, hypotheses: readonly Hypothesis[] = validHypotheses) =>
    reviewDraft({ ...DRAFT, ...part }, { hypotheses, evidence, causes: CAUSES });
  const withCause = (status: Hypothesis['status']) =>
    buildHypotheses(update(dead, status, 0.5, [2]), update(frozen, 'refuted', 0, [2]));

  it('keeps its test and its alternative if the ticket bears them out', () => {
    expect(review({})).toEqual({ objections: [], doubts: [], checked: DRAFT });
  });

  it.each<[string, Partial<ProposalDraft>]>([
    ['is missing', { test: undefined }],
    ['is a cluster state', withRefutationTest(1)],
    ['is not cited by the hypothesis', withRefutationTest(3)],
    ['is a document', withRefutationTest(4)],
    ['does not exist', withRefutationTest(9)],
    ['is not explained', withRefutationTest(2, ' ')],
  ])('is in doubt, and shows no test, if the test %s', (_, part) => {
    expect(review(part)).toEqual({
      objections: [],
      doubts: ['the plan has no probe, and names no query that tested its cause'],
      checked: { ...DRAFT, test: undefined },
    });
  });

  it.each<[string, Partial<ProposalDraft>, string[]]>([
    ['is not a hypothesis', alternative('link-loss'), ['link-loss/tikv-2 was named as another cause, but not weighed']],
    [
      'has no reason',
      alternative('process-frozen', ''),
      ['process-frozen/tikv-2 was named as another cause, but not weighed'],
    ],
    ['is its own cause', alternative('process-dead'), []],
  ])('does not claim to have weighed an alternative that %s', (_, part, doubts) => {
    expect(review(part)).toEqual({ objections: [], doubts, checked: { ...DRAFT, alternative: undefined } });
  });

  it('loses an unfounded test and alternative, without a doubt, if it has a probe', () => {
    expect(review({ probe, ...withRefutationTest(9), ...alternative('link-loss') })).toEqual({
      objections: [],
      doubts: [],
      checked: { ...DRAFT, probe, test: undefined, alternative: undefined },
    });
  });

  it.each<[string, readonly Hypothesis[], string]>([
    [
      'not recorded',
      buildHypotheses(update(frozen, 'refuted', 0, [2])),
      "the plan's cause, process-dead/tikv-2, is not part of the diagnosis",
    ],
    ['open', withCause('open'), "the plan's cause is only suspected"],
    [
      'less likely than another',
      buildHypotheses(update(dead, 'supported', 0.5, [2]), update(frozen, 'supported', 0.9, [2])),
      "the diagnosis ranks process-frozen/tikv-2 above the plan's cause",
    ],
  ])('is in doubt if its cause is %s', (_, hypotheses, doubt) => {
    expect(review({}, hypotheses)).toMatchObject({ objections: [], doubts: [doubt] });
  });

  it.each<[string, Partial<ProposalDraft>, readonly Hypothesis[], string]>([
    ['a refuted cause', {}, withCause('refuted'), 'H1 is refuted'],
    ['a cause that cannot be verified', { cause: { ...dead, class: 'gremlins' } }, [], 'needs a probe'],
    ['invented evidence', { evidence: [evidenceId(9)] }, validHypotheses, 'does not exist: e9'],
    [
      'only hearsay',
      { evidence: [evidenceId(4), evidenceId(5)] },
      withCause('open'),
      'only documents or the change log',
    ],
    ['no steps', { steps: [] }, validHypotheses, 'no steps'],
  ])('goes back for %s', (_, part, hypotheses, text) => {
    expect(review(part, hypotheses).objections).toEqual([expect.stringContaining(text)]);
  });

  it('is in doubt for each upstream cause that no query has refuted', () => {
    const hypotheses = buildHypotheses(update(dead, 'refuted', 0, [2]), update(frozen, 'refuted', 0, [1]));
    const list = (upstream: string[]) =>
      listUpstreamDoubts({ upstream, cause: { class: 'pd-stale', target: 'pd' }, hypotheses, evidence });
    expect(list(['process-dead', 'pd-stale'])).toEqual([]);
    expect(list(CAUSES)).toEqual([
      'no query has ruled out process-frozen/tikv-2, link-loss, which can cause the same symptoms',
    ]);
  });
});

describe('a proposal that adds, moves or restarts capacity', () => {
  const slow = { class: 'pd-stale', target: 'pd' };
  const missing = (hypotheses: readonly Hypothesis[], upstream = ['process-dead', 'process-frozen']) =>
    listUnrefutedUpstream({ upstream, cause: slow, hypotheses: hypotheses, evidence: collectedEvidence });

  it('needs no extra evidence when there are no upstream causes', () => {
    expect(missing([], [])).toEqual([]);
  });

  it('needs each upstream cause to be refuted by a query', () => {
    expect(missing(buildHypotheses(update(dead, 'refuted', 0, [2]), update(frozen, 'refuted', 0, [3])))).toEqual([]);
  });

  it('does not need its own cause to be refuted', () => {
    expect(missing([], ['pd-stale'])).toEqual([]);
  });

  it.each<[string, readonly Hypothesis[], string]>([
    [
      'was never considered',
      buildHypotheses(update(dead, 'refuted', 0, [2])),
      'process-frozen, which is not yet a hypothesis on this ticket',
    ],
    [
      'is still open',
      buildHypotheses(update(dead, 'refuted', 0, [2]), update(frozen, 'open', 0.1, [2])),
      'process-frozen/tikv-2: H2 is open',
    ],
    [
      'was refuted by the cluster state alone',
      buildHypotheses(update(dead, 'refuted', 0, [2]), update(frozen, 'refuted', 0, [1])),
      'process-frozen/tikv-2: H2 is marked refuted, but not by a query result',
    ],
    [
      'is refuted for one member but not for another',
      buildHypotheses(
        update(dead, 'refuted', 0, [2]),
        update(frozen, 'refuted', 0, [2]),
        update({ ...frozen, target: 'tikv-1' }, 'supported', 0.6, [3]),
      ),
      'process-frozen/tikv-1: H3 is supported',
    ],
  ])('is rejected when an upstream cause %s', (_, hypotheses, expectedText) => {
    expect(missing(hypotheses)).toEqual([
      `before a plan adds nodes, moves load or restarts healthy nodes, a query must rule out ${expectedText}`,
    ]);
  });
});
