import { describe, expect, it } from '@jest/globals';
import type { ReasonerInput } from '../../../src/domain/diagnosis/reasoner-input.js';
import { parseStoredState, restoreFailureFields, restoreInputFields } from '../../../src/domain/stored-text.js';

describe('data that an older version stored', () => {
  it('marks the gaps in a cluster state that Medic had no access to', () => {
    const gaps = [{ known: false, reason: 'not available: no host' }, { known: false, reason: 'timeout' }, null];
    expect(parseStoredState(JSON.stringify({ gaps }))).toEqual({
      gaps: [{ ...gaps[0], unavailable: true }, gaps[1], null],
    });
  });

  it.each([
    ['not available: no host', { unavailable: true }],
    ['connection refused', { connection: { kind: 'refused' } }],
    ['no connection within 900 ms', { connection: { kind: 'silent', afterMs: 900, connected: false } }],
    ['connected, but no answer within 5 ms', { connection: { kind: 'silent', afterMs: 5, connected: true } }],
    ['socket hang up', {}],
  ])('classifies the failed query "%s"', (failure, fields) => {
    expect(restoreFailureFields({ failure })).toEqual({ failure, ...fields });
  });

  it('names the causes for which a proposal was returned, unless the proposal lists them', () => {
    const causes = ['unplugged', 'burnt'].map((name) => ({ class: name, target: 'lamp-1' }));
    const old = { end: 'returned', note: 'a query must rule out unplugged/lamp-1: h2 is open' };
    const input = {
      evidence: [],
      hypotheses: causes.map((cause) => ({ cause })),
      proposals: [old, { ...old, unrefuted: [] }],
    };
    const { proposals } = restoreInputFields(input as unknown as ReasonerInput);
    expect(proposals.map(({ unrefuted }) => unrefuted)).toEqual([[causes[0]], []]);
  });
});
