import { describe, expect, it } from '@jest/globals';
import { createNarrativePrinter } from '../../../app/cli/narrative-printer.js';
import type { TimelineEvent } from '../../../src/domain/ticket/timeline.js';
import { TIMELINE } from '../../support/killed-store.js';
import { createMockScreen, type MockScreen } from './mock-screen.js';

function printEvents(
  { screen, out }: MockScreen,
  { depth, events = TIMELINE, start }: { depth: 'brief' | 'whole'; events?: readonly TimelineEvent[]; start?: string },
): string[] {
  const printer = createNarrativePrinter(screen, { depth, start });
  for (const event of events) printer.print(event);
  return out();
}

const getVerificationLines = (lines: readonly string[]) =>
  lines.slice(lines.findIndex((line) => line.startsWith('verify')));

describe('the printed timeline', () => {
  it('shows verification on a terminal as one growing line of dots, with its end time', () => {
    expect(getVerificationLines(printEvents(createMockScreen({ columns: 80 }), { depth: 'brief' }))).toEqual([
      'verify    ○○○○○○ failing: store-up tikv-0, regions-no-pending-peer; the   t+16.0',
      '            cause is still present',
      'verify    ●○○○○○ the host shows tikv-0 running; PD calls tikv-0 Up        t+18.0',
      'verify    ●●●●●● 6 of 6 samples healthy; cause is gone (after 11.4 s)     t+25.0',
      'closed    resolved by medic                                               t+27.0',
    ]);
  });

  it('draws each dot as its sample arrives, not at the end', () => {
    const one = createMockScreen({ columns: 80 });
    const lastGood = TIMELINE.findLastIndex((event) => event.type === 'sampled');
    printEvents(one, { depth: 'brief', events: TIMELINE.slice(0, lastGood) });
    expect(one.out().at(-1)).toBe('verify    ●●●●●');
    expect(one.screen.isLineOpen).toBe(true);
  });

  it('redraws all dots on a new line after other output interrupts it', () => {
    const one = createMockScreen({ columns: 80 });
    const { screen, out } = one;
    const printer = createNarrativePrinter(screen, { depth: 'brief' });
    const samples = TIMELINE.filter((event) => event.type === 'sampled' || event.type === 'proof');
    for (const event of samples.slice(0, 5)) printer.print(event);
    screen.err('worker died');
    for (const event of samples.slice(5)) printer.print(event);
    expect(out().slice(-2)).toEqual([
      'verify    ●●●',
      'verify    ●●●●●● 6 of 6 samples healthy; cause is gone (after 11.4 s)      t+9.0',
    ]);
  });

  it('prints the first healthy sample and the verification result to a pipe, with ISO timestamps', () => {
    const lines = printEvents(createMockScreen(), { depth: 'brief' });
    expect(lines.slice(-4)).toEqual([
      '2026-01-02T03:04:21.000Z verify    ○○○○○○ failing: store-up tikv-0, regions-no-pending-peer; the cause is still present',
      '2026-01-02T03:04:23.000Z verify    ●○○○○○ the host shows tikv-0 running; PD calls tikv-0 Up',
      '2026-01-02T03:04:30.000Z verify    ●●●●●● 6 of 6 samples healthy; cause is gone (after 11.4 s)',
      '2026-01-02T03:04:32.000Z closed    resolved by medic',
    ]);
    for (const line of lines) expect(line).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z /);
  });

  it('prints a new line when a failing sample resets the count', () => {
    const [first] = TIMELINE.filter((event): event is TimelineEvent & { type: 'sampled' } => event.type === 'sampled');
    const row = [0, 0, 1, 2, 0, 0, 1].map((inRow) => ({ ...first!, inRow }));
    const dots = printEvents(createMockScreen(), { depth: 'brief', events: row }).map(
      (line) => /[●○]+/.exec(line)?.[0],
    );
    expect(dots).toEqual(['○○○○○○', '●○○○○○', '○○○○○○', '●○○○○○']);
  });

  it('prints a failed verification with its reason and no dots', () => {
    const verificationEvent: TimelineEvent = {
      seq: 1,
      at: '2026-01-02T03:04:05.000Z',
      type: 'proof',
      result: 'unknown',
      reason: 'PD cannot be read',
      overMs: 60_000,
    };
    expect(printEvents(createMockScreen({ columns: 80 }), { depth: 'brief', events: [verificationEvent] })).toEqual([
      'verify    unknown after 60.0 s: PD cannot be read                          t+0.0',
    ]);
  });

  it('omits recoveries that only confirm healthy samples, but prints earlier recoveries', () => {
    const has = (lines: readonly string[]) => lines.some((line) => line.includes('recovered'));
    const [cleared] = TIMELINE.filter((event) => event.type === 'cleared');
    expect(has(printEvents(createMockScreen(), { depth: 'brief' }))).toBe(false);
    expect(has(printEvents(createMockScreen(), { depth: 'brief', events: [cleared!] }))).toBe(true);
  });

  it('includes every detail and every sample at full depth', () => {
    const lines = printEvents(createMockScreen(), { depth: 'whole' });
    expect(lines.filter((line) => / verify {4}[●○]/.test(line))).toHaveLength(8);
    for (const expectedText of ['journal run-1.uuid.1.1', 'filed -> investigating', 'recovered', 'why: to tell apart'])
      expect(lines.some((line) => line.includes(expectedText))).toBe(true);
  });

  it('measures elapsed time from the given start', () => {
    const [filed] = TIMELINE;
    const start = '2026-01-02T03:04:01.900Z';
    const [line] = printEvents(createMockScreen({ columns: 100 }), { depth: 'brief', events: [filed!], start });
    expect(line).toMatch(/ t\+3\.1$/);
  });

  it('fits each line into the terminal', () => {
    for (const columns of [60, 80, 160])
      for (const line of printEvents(createMockScreen({ columns }), { depth: 'whole' }))
        expect(line.length).toBeLessThanOrEqual(columns);
  });
});
