import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { wrap } from '../../../app/cli/wrap.js';

describe('a wrapped line', () => {
  it('breaks at spaces and indents continuation lines by two columns', () => {
    expect(wrap('  step 1: labctl start tikv-0 on the lab', { first: 24 })).toEqual([
      '  step 1: labctl start',
      '    tikv-0 on the lab',
    ]);
  });

  it('can use a smaller width for the first line', () => {
    expect(wrap('one two three four five six seven', { first: 20, rest: 30 })).toEqual([
      'one two three four',
      '  five six seven',
    ]);
  });

  it('preserves runs of spaces between columns', () => {
    expect(wrap('H1 dead    0.95', { first: 80 })).toEqual(['H1 dead    0.95']);
  });

  it('does not split a word that is wider than the screen', () => {
    const id = 'x'.repeat(60);
    expect(wrap(`journal ${id} there`, { first: 30 })).toEqual(['journal', `  ${id}`, '  there']);
  });

  it('counts a wide character as two columns', () => {
    expect(wrap('集群集群集群 集群集群集群', { first: 20 })).toEqual(['集群集群集群', '  集群集群集群']);
  });

  it('stays one line when it is empty', () => {
    expect(wrap('', { first: 30 })).toEqual(['']);
  });

  it('loses no words, and exceeds the width only for a single long word (property)', () => {
    const line = fc.array(fc.stringMatching(/^[a-z]{1,30}$/), { maxLength: 40 }).map((words) => words.join(' '));
    fc.assert(
      fc.property(line, fc.integer({ min: 20, max: 100 }), fc.integer({ min: 20, max: 100 }), (text, first, rest) => {
        const lines = wrap(text, { first, rest });
        expect(lines.join(' ').split(/ +/).filter(Boolean)).toEqual(text.split(' ').filter(Boolean));
        lines.forEach((one, i) => {
          const isOneWord = one.trim().split(' ').length === 1;
          expect(isOneWord || one.length <= (i === 0 ? first : rest)).toBe(true);
        });
      }),
    );
  });
});
