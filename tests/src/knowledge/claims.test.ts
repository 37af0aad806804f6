import { describe, expect, it } from '@jest/globals';
import { findUnsupportedClaims } from '../../../src/knowledge/claims.js';

const listUnsupportedClaims = (text: string) =>
  findUnsupportedClaims(text, new Set(['e2', 'e12'])).map(({ line, why }) => `${line}: ${why}`);

describe('a causal claim', () => {
  it('is rejected when it cites no evidence, or evidence that the ticket does not have', () => {
    expect(listUnsupportedClaims('The store died because its disk was full.')).toEqual([
      '1: the sentence states a cause without citing evidence',
    ]);
    expect(listUnsupportedClaims('It died due to a full disk (e99).')).toEqual([
      "1: the sentence cites e99, which the ticket's evidence does not include",
    ]);
    expect(listUnsupportedClaims('# A\n\nAll was well. Ein Kabel hat es verursacht.')).toEqual([
      '3: the sentence states a cause without citing evidence',
    ]);
  });

  it('is accepted with evidence, a link or a named witness', () => {
    expect(listUnsupportedClaims('The store died because its disk was full (e12).')).toEqual([]);
    expect(listUnsupportedClaims('It was caused by https://example.com/changes/7.')).toEqual([]);
    expect(listUnsupportedClaims('It was triggered by a restore (seen by ana).')).toEqual([]);
  });

  it('includes every sentence under the Cause heading, regardless of wording', () => {
    expect(listUnsupportedClaims('## Cause\n\n- The disk was full.\n- The log ends with ENOSPC (e2).')).toEqual([
      '3: the sentence states a cause without citing evidence',
    ]);
  });

  it('needs no evidence in open questions, follow-ups, the timeline or code', () => {
    const free = ['What nobody knows', 'Follow-ups', 'Timeline', 'Evidence'].map(
      (one) => `## ${one}\n\nbecause of it\n`,
    );
    expect(listUnsupportedClaims(free.join('\n'))).toEqual([]);
    expect(listUnsupportedClaims('```\nexit # because\n```')).toEqual([]);
  });
});
