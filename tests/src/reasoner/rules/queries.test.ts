import { describe, expect, it } from '@jest/globals';
import { evidenceId, instant } from '../../../../src/domain/ids.js';
import {
  ALL_QUERY_EVIDENCE,
  buildCandidate,
  buildInput,
  buildQueryEvidence,
  createEngine,
  getNextStep,
  NOW,
  REPAIR_PLAN,
  refuted,
  runReasoner,
  shellQuery,
  supported,
} from './lamps.js';

describe('evidence gathering in the rules engine', () => {
  const two = createEngine(
    buildCandidate('burnt', supported, { repair: REPAIR_PLAN }),
    buildCandidate('unplugged', refuted),
  );

  it('runs each query of every candidate cause once', async () => {
    const step = await getNextStep(two, buildInput({ evidence: [] }));
    expect(step).toEqual({
      kind: 'look',
      why: 'checking possible causes: lamp-1: burnt | lamp-1: unplugged',
      calls: [shellQuery('ask'), shellQuery('ask burnt'), shellQuery('ask unplugged')],
    });
  });

  it('runs only the missing queries', async () => {
    expect(await getNextStep(two, buildInput({ evidence: ALL_QUERY_EVIDENCE.slice(0, 2) }))).toMatchObject({
      calls: [shellQuery('ask unplugged')],
    });
  });

  it('repeats a query whose result is more than 30 seconds old', async () => {
    const at = instant(NOW + 31_000);
    const evidence = [{ ...ALL_QUERY_EVIDENCE[0]!, at }, ALL_QUERY_EVIDENCE[1]!, { ...ALL_QUERY_EVIDENCE[2]!, at }];
    expect(await getNextStep(two, buildInput({ at, evidence }))).toMatchObject({ calls: [shellQuery('ask burnt')] });
  });

  it('queries a host twice before accepting that it is not responding', async () => {
    const silence = buildQueryEvidence(2, shellQuery('ask'), { exit: null, failure: 'no answer' });
    const evidence = [silence, ...ALL_QUERY_EVIDENCE.slice(1)];
    const seen = buildCandidate('burnt', { ...supported, for: [evidenceId(3)] }, { repair: REPAIR_PLAN });
    const two = createEngine(seen, buildCandidate('unplugged', refuted));
    expect(await getNextStep(two, buildInput({ evidence }))).toMatchObject({ calls: [shellQuery('ask')] });
    expect(
      await getNextStep(two, buildInput({ evidence: [...evidence, { ...silence, id: evidenceId(9) }] })),
    ).toMatchObject({
      kind: 'propose',
    });
  });

  it('runs at most eight queries at once', async () => {
    const many = Array.from({ length: 12 }, (_, index) => buildCandidate(`s${index}`, refuted));
    expect(await getNextStep(createEngine(...many), buildInput({ evidence: [] }))).toMatchObject({
      calls: { length: 8 },
    });
  });

  it('lists every candidate cause as a hypothesis on every turn, citing only evidence that exists', async () => {
    const liar = buildCandidate('burnt', { status: 'open', for: [evidenceId(2), evidenceId(77)] });
    const { hypotheses } = await runReasoner(
      createEngine(liar),
      buildInput({ evidence: ALL_QUERY_EVIDENCE.slice(0, 1) }),
    );
    expect(hypotheses).toEqual([
      expect.objectContaining({ cause: { class: 'burnt', target: 'lamp-1' }, status: 'open', for: ['e2'] }),
    ]);
  });
});
