import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { compareSequences, listDifferences } from '../../../../bench/lab/sequences/compare.js';
import { KNOWN_DIFFERENCES } from '../../../../bench/lab/sequences/known-differences.js';
import { SCENES } from '../../../../bench/lab/sequences/scenes.js';
import { extractEventSequence } from '../../../../bench/lab/sequences/sequence.js';
import { renderSequencePage } from '../../../../bench/lab/sequences/table.js';
import { readLabRows, readRows } from './recordings.js';

const PAGE = new URL('../../../docs/sequences.md', import.meta.url);
const GENERATED_SECTION = /(?<=<!-- sequences: begin -->\n\n)[\s\S]*(?=<!-- sequences: end -->)/;
/**
 * Number of known differences between the simulator and a real cluster. Lower this number when a difference is fixed,
 * and never raise it.
 */
const MAX_DIFFERENCES = 11;

const comparisons = SCENES.map(({ scene: fault }) => ({
  fault,
  known: KNOWN_DIFFERENCES[fault] ?? [],
  comparison: compareSequences({
    real: extractEventSequence(readRows(fault)),
    standIn: extractEventSequence(readLabRows(fault)),
  }),
}));

describe('the simulator compared with a real cluster under the same fault', () => {
  it.each(comparisons)('$fault: matches the real cluster except for the documented differences', (one) => {
    expect(listDifferences(one.comparison).sort()).toEqual(one.known.map(({ what }) => what).sort());
  });

  it('has the recorded number of differences (lower the constant when it drops)', () => {
    const count = comparisons.reduce((sum, { comparison }) => sum + listDifferences(comparison).length, 0);
    expect(count).toBe(MAX_DIFFERENCES);
  });
});

describe('lab/docs/sequences.md', () => {
  /** Run with `UPDATE_DOCS=1` to regenerate the documentation tables that this test checks. */
  it('shows both sequences side by side', () => {
    const made = `${renderSequencePage(comparisons)}\n`;
    const page = readFileSync(PAGE, 'utf8');
    if (process.env.UPDATE_DOCS) writeFileSync(PAGE, page.replace(GENERATED_SECTION, made));
    expect(GENERATED_SECTION.exec(readFileSync(PAGE, 'utf8'))?.[0]).toBe(made);
  });
});
