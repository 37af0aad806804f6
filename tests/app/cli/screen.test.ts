import { describe, expect, it } from '@jest/globals';
import { printParagraph } from '../../../app/cli/paragraph.js';
import { printJson, wantsColour } from '../../../app/cli/screen.js';
import { printTable } from '../../../app/cli/table.js';
import { formatAge } from '../../../src/domain/text/age.js';
import { createMockScreen } from './mock-screen.js';

const AT = '2026-01-02T03:04:05.000Z';

describe('a screen', () => {
  it('ends an unfinished line before writing anything else to stdout or stderr', () => {
    const { screen, out, err } = createMockScreen();
    screen.writePartial('●');
    screen.writePartial('●');
    expect(screen.isLineOpen).toBe(true);
    screen.err('worker died');
    screen.writePartial('●');
    screen.out('next');
    expect([out(), err()]).toEqual([['●●', '●', 'next'], ['worker died']]);
    screen.endLine();
    expect(out()).toHaveLength(3);
  });

  it.each([
    [{}, true, true],
    [{}, false, false],
    [{ NO_COLOR: '1' }, true, false],
    [{ NO_COLOR: '' }, true, true],
    [{ TERM: 'dumb' }, true, false],
    [{ FORCE_COLOR: '1' }, false, true],
    [{ FORCE_COLOR: '0' }, false, false],
    [{ NO_COLOR: '1', FORCE_COLOR: '1' }, true, false],
    [{ CI: 'true' }, false, false],
  ])('decides on colour from environment %j (terminal: %p, colour: %p)', (env, isTty, colours) => {
    expect(wantsColour({ env, isTty })).toBe(colours);
    const { screen, out } = createMockScreen({ env, ...(isTty ? { columns: 80 } : {}) });
    screen.out(screen.paint.bold(`x${screen.paint.green('y')}`));
    expect(out()).toEqual([colours ? '\u001b[1mx\u001b[32my\u001b[39m\u001b[22m' : 'xy']);
  });

  it('escapes control and bidirectional characters and redacts secrets in untrusted text, with or without colour', () => {
    const { screen, out, err } = createMockScreen({ env: { FORCE_COLOR: '1', MEDIC_HOOK_SECRET: 'correct-horse' } });
    const untrustedText = '\u001b[8mhidden\u202e\u009b2J\u0007 correct-horse password=hunter2';
    const harmless = '\\u001b[8mhidden\\u202e\\u009b2J\\u0007 [redacted] password=[redacted]';
    screen.out(untrustedText);
    screen.out(screen.paint.red(untrustedText));
    screen.writePartial(untrustedText);
    screen.err(untrustedText);
    expect(out()).toEqual([harmless, `\u001b[31m${harmless}\u001b[39m`, harmless]);
    expect(err()).toEqual([harmless]);
  });

  it('defaults to 80 columns', () => {
    expect([createMockScreen().screen.columns, createMockScreen({ columns: 132 }).screen.columns]).toEqual([80, 132]);
  });

  it('prints JSON with its API version', () => {
    const { screen, out } = createMockScreen();
    printJson(screen, 'tickets', []);
    expect(JSON.parse(out().join('\n'))).toEqual({ apiVersion: 'medic/v1', kind: 'tickets', value: [] });
  });
});

describe('a table', () => {
  const table = {
    heads: ['TICKET', 'SYMPTOM', 'AGE'],
    rows: [
      ['tikv/9', 'three regions have no leader at all', '2 m'],
      ['tikv/10', 'PD has\tno\nquorum', '100 s'],
    ],
    cut: ['SYMPTOM'],
  };

  it('prints one tab-separated line per row, without headers, to a pipe', () => {
    const { screen, out } = createMockScreen();
    printTable(screen, table);
    expect(out()).toEqual(['tikv/9\tthree regions have no leader at all\t2 m', 'tikv/10\tPD has no quorum\t100 s']);
  });

  it('truncates the named column only as much as needed to fit the terminal', () => {
    const { screen, out } = createMockScreen({ columns: 36 });
    printTable(screen, { ...table, rows: table.rows.slice(0, 1) });
    expect(out()).toEqual(['TICKET  SYMPTOM                  AGE', 'tikv/9  three regions have no …  2 m']);
    const wide = createMockScreen({ columns: 80 });
    printTable(wide.screen, { ...table, rows: table.rows.slice(0, 1) });
    expect(wide.out()[1]).toBe('tikv/9  three regions have no leader at all  2 m');
  });

  it('truncates columns in order to no fewer than 12 characters, leaving room for the last column', () => {
    const { screen, out } = createMockScreen({ columns: 56 });
    printTable(screen, {
      heads: ['TICKET', 'SYMPTOM', 'CAUSE', 'WAITS FOR'],
      rows: [['tikv/9', 'three regions have no leader', 'link-loss/tikv-3 (0.90)', 'somebody who has taken it over']],
      cut: ['SYMPTOM', 'CAUSE'],
    });
    expect(out()).toEqual([
      'TICKET  SYMPTOM       CAUSE         WAITS FOR',
      'tikv/9  three regio…  link-loss/t…  somebody who has',
      '                                      taken it over',
    ]);
  });

  it('wraps the last column when no column may be truncated', () => {
    const { screen, out } = createMockScreen({ columns: 44 });
    printTable(screen, {
      heads: ['CHECK', 'SEEN'],
      rows: [['home', 'MEDIC_HOME_UNWRITABLE  Pass a writable --home.']],
    });
    expect(out()).toEqual(['CHECK  SEEN', 'home   MEDIC_HOME_UNWRITABLE  Pass a', '         writable --home.']);
  });

  it('prints only its headers when it has no rows', () => {
    const { screen, out } = createMockScreen({ columns: 80 });
    printTable(screen, { heads: ['A', 'B'], rows: [] });
    expect(out()).toEqual(['A  B']);
  });
});

describe('a paragraph', () => {
  const lines = ['a line that does not fit into so few columns', 'another'];

  it('wraps beside its tag on a terminal, with the time right-aligned on the first line', () => {
    const { screen, out } = createMockScreen({ columns: 50 });
    printParagraph(screen, { tag: 'looks', lines, at: AT, right: 't+3.2' });
    expect(out()).toEqual([
      'looks     a line that does not fit into so   t+3.2',
      '            few columns',
      '          another',
    ]);
    expect(out()[0]).toHaveLength(50);
  });

  it('prints unwrapped lines with ISO timestamps to a pipe', () => {
    const { screen, out } = createMockScreen();
    printParagraph(screen, { tag: 'looks', lines, at: AT, right: 't+3.2' });
    expect(out()).toEqual([`${AT} looks     ${lines[0]}`, `${AT}           another`]);
  });

  it('is no wider than 120 columns on a wide terminal', () => {
    const { screen, out } = createMockScreen({ columns: 300 });
    printParagraph(screen, { tag: 'looks', lines: ['word '.repeat(60).trim()], at: AT, right: 't+3.2' });
    expect(out()[0]).toHaveLength(120);
    for (const line of out()) expect(line.length).toBeLessThanOrEqual(120);
  });

  it('uses the full width when there is no right-aligned text', () => {
    const { screen, out } = createMockScreen({ columns: 54 });
    printParagraph(screen, { tag: 'x', lines: [lines[0] ?? ''], at: AT });
    expect(out()).toEqual([`x         ${lines[0]}`]);
  });
});

describe('age formatting', () => {
  it.each([
    [-5, '0 s'],
    [14_400, '14 s'],
    [119_400, '119 s'],
    [120_000, '2 min'],
    [7_140_000, '119 min'],
    [7_200_000, '2 h'],
    [172_800_000, '2 d'],
  ])('formats %d ms as %s', (ms, expectedText) => {
    expect(formatAge(ms)).toBe(expectedText);
  });
});
