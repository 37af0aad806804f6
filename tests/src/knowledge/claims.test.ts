import { describe, expect, it } from '@jest/globals';
import { findUnsupportedClaims } from '../../../src/knowledge/claims.js';

const claims = (text: string) =>
  findUnsupportedClaims(text, new Set(['e2', 'e12'])).map(({ line, why }) => `${line}: ${why}`);

describe('a sentence that says why', () => {
  it('is refused without evidence, and with evidence that the ticket does not have', () => {
    expect(claims('The store died because its disk was full.')).toEqual(['1: it says why and cites no evidence']);
    expect(claims('It died due to a full disk (e99).')).toEqual(['1: it cites e99, which the ticket does not have']);
    expect(claims('# A\n\nAll was well. Ein Kabel hat es verursacht.')).toEqual([
      '3: it says why and cites no evidence',
    ]);
  });

  it('stands with evidence, with a page, or with a person who saw it', () => {
    expect(claims('The store died because its disk was full (e12).')).toEqual([]);
    expect(claims('It was caused by https://example.com/changes/7.')).toEqual([]);
    expect(claims('It was triggered by a restore (seen by ana).')).toEqual([]);
  });

  it('is each one below the heading of the cause, whatever its words are', () => {
    expect(claims('## Cause\n\n- The disk was full.\n- The log ends with ENOSPC (e2).')).toEqual([
      '3: it says why and cites no evidence',
    ]);
  });

  it('may be a question, a plan, a part of the timeline or of a program', () => {
    const free = ['What nobody knows', 'Follow-ups', 'Timeline', 'Evidence'].map(
      (one) => `## ${one}\n\nbecause of it\n`,
    );
    expect(claims(free.join('\n'))).toEqual([]);
    expect(claims('```\nexit # because\n```')).toEqual([]);
  });
});
