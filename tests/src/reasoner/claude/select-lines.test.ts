import { expect, it } from '@jest/globals';
import { selectLines } from '../../../../src/reasoner/claude/select-lines.js';

const select = (count: number, build: (n: number) => string) =>
  selectLines(Array.from({ length: count }, (_, n) => build(n)).join('\n'), {
    maxBytes: 4_096,
    names: [],
    isNumbered: true,
  });

it('keeps an indented line only with the line that it continues', () => {
  const text = select(60, (n) => `ESTAB 0 0 10.0.0.1:20160 10.0.0.2:${n}\n\t${n} ${'x'.repeat(300 + n)}`);
  expect(text.match(/:(\d+)\n\t\1 /g)).toHaveLength(text.split('\t').length - 1);
  expect(text.length).toBeLessThanOrEqual(4_096);
});

it('does not fill the space with routine log lines', () => {
  const text = select(200, (n) => (n === 70 ? '[INFO] write failed' : `[INFO] ${'x'.repeat(60 + (n % 40))}`));
  expect(text).toContain('write failed');
  expect(text.length).toBeLessThan(2_000);
});

it('keeps lines that are no longer than their marker', () => {
  expect(select(400, (n) => `${'y'.repeat(40 + (n % 9))}\nINFO`)).not.toMatch(/lines (\d*[02468])-\1]/);
});

it('says whether errors were left out', () => {
  const getNote = (line: string) =>
    select(300, (n) => `${line} ${n} ${'x'.repeat(80)}`)
      .split('\n')
      .at(-1);
  expect(getNote('served')).toBe('[no line that was left out looks like an error]');
  expect(getNote('failed')).toMatch(/^\[error lines left out: 2\d\d, of which 0 are unlike/);
});

it('does not call errors unlike if only their IDs and numbers differ', () => {
  const lines = Array.from(
    { length: 200 },
    (_, at) => `login failed after ${at ** 3} ms, session=<${btoa(`${at ** 5}-session`)}>`,
  );
  expect(selectLines(lines.join('\n'), { maxBytes: 500, names: [], isNumbered: true })).toMatch(
    /of which 0 are unlike/,
  );
});
