import { describe, expect, it } from '@jest/globals';
import { compareSigns } from '../../../src/domain/episodes/signs.js';
import { instant } from '../../../src/domain/ids.js';
import { markOlderErrors, readSigns } from '../../../src/drift/signs.js';

const at = (minute) => instant(Date.UTC(2026, 0, 1, 12, minute));
const logged = (minute, text, part = {}) => ({ source: 'journal', text, isFatal: false, at: at(minute), ...part });
const release = (number) => ({ kind: 'entry', name: '/srv/app/current', current: `symlink to releases/${number}` });
const comparison = (errors, differences = []) => JSON.stringify({ host: 'web-1', errors, differences });
const traceback = (reason) =>
  `ERROR in app: Exception on /cart [GET]\nTraceback (most recent call last):\n  File "a.py"\n${reason}`;

const TIMEOUT = 'ERROR the carrier timed out after 5003 ms';
const DENIED = 'ERROR permission denied for table products';
const QUOTED = { text: 'The carrier does not answer', quotes: ['the carrier timed out'] };
const RELEASE = { text: 'Release 103 is broken', quotes: [] };

/** The first episode is from minute 10, and the second from minute 30. */
const compare = (before, now, part = {}) =>
  compareSigns({
    before: readSigns([before], at(10)),
    now: readSigns([now], at(30)),
    cause: { text: '', quotes: [] },
    probe: 'unknown',
    hasReturned: true,
    ...part,
  }).likeness;

describe('a symptom that returns', () => {
  const first = comparison([logged(11, TIMEOUT)]);

  it.each([
    ['the same error with other numbers', [logged(31, TIMEOUT.replace('5003', '5120'))], 'same'],
    ['another error, below the old one', [logged(20, TIMEOUT), logged(31, DENIED)], 'different'],
    ['only the old lines', [logged(20, TIMEOUT)], 'unknown'],
    ['the same error and a new one', [logged(31, TIMEOUT), logged(31, DENIED)], 'similar'],
  ])('with %s', (_, errors, likeness) => {
    expect(compare(first, comparison(errors), { cause: QUOTED })).toBe(likeness);
  });

  it('is not the same fault merely because nothing is logged either time', () => {
    expect(compare(comparison([]), comparison([]))).toBe('unknown');
  });

  it('is not the same fault because of an error that was already old the first time', () => {
    const before = comparison([logged(2, DENIED), logged(11, TIMEOUT)]);
    expect(compare(before, comparison([logged(31, DENIED)]), { cause: QUOTED })).toBe('different');
    expect(compare(before, comparison([logged(31, DENIED)]))).toBe('unknown');
  });

  it('is another fault if the same request fails for another reason', () => {
    const failing = (minute, reason) => comparison([logged(minute, traceback(reason))]);
    expect(compare(failing(11, 'db.NoColumn: note'), failing(31, 'db.NoGrant: cart'))).toBe('different');
    expect(compare(failing(11, 'db.NoColumn: note'), failing(31, 'db.NoColumn: note'))).toBe('same');
  });

  it('is another fault if the blamed link leads to another release, even with the same error', () => {
    const deployed = (minute, number) => comparison([logged(minute, TIMEOUT)], [release(number)]);
    expect(compare(deployed(11, 103), deployed(31, 104), { cause: RELEASE })).toBe('different');
    expect(compare(deployed(11, 103), deployed(31, 103), { cause: RELEASE })).toBe('same');
  });

  it('follows the probe, unless the process now dies of something else', () => {
    const none = comparison([]);
    expect(compare(none, none, { probe: 'same' })).toBe('same');
    expect(compare(none, none, { probe: 'changed' })).toBe('different');
    expect(compare(first, comparison([logged(31, TIMEOUT)]), { probe: 'clear' })).toBe('different');
    const died = (minute, text) => comparison([logged(minute, text, { isFatal: true })]);
    expect(compare(died(11, TIMEOUT), died(31, DENIED), { probe: 'same' })).toBe('different');
  });

  it('trusts the lines of a plain log only if they have a time and a zone', () => {
    expect(compare(`${at(11)} ${TIMEOUT}`, `${at(31)} ${TIMEOUT}`)).toBe('same');
    expect(compare(`2026-01-01 12:11:00 ${TIMEOUT}`, `2026-01-01 12:31:00 ${TIMEOUT}`)).toBe('unknown');
    expect(compare(TIMEOUT, `${TIMEOUT}\n${DENIED}`)).toBe('different');
  });
});

describe('a symptom that never went away', () => {
  const [before, now] = [comparison([logged(11, TIMEOUT)]), comparison([logged(31, DENIED)])];

  it('has another cause once the quoted error has given way to a new one', () => {
    expect(compare(before, now, { hasReturned: false, cause: QUOTED })).toBe('different');
  });

  it('does not lose its cause to stray errors that the diagnosis never relied on', () => {
    expect(compare(before, now, { hasReturned: false })).toBe('similar');
    expect(compare(before, comparison([]), { hasReturned: false })).toBe('unknown');
  });
});

it('marks the errors from before an episode, but not the one that a process died of', () => {
  const body = comparison([logged(2, DENIED), logged(2, 'FATAL no space', { isFatal: true }), logged(11, TIMEOUT)]);
  expect(JSON.parse(markOlderErrors(body, at(10))).errors.map((one) => one.isEarlier)).toEqual([
    true,
    undefined,
    undefined,
  ]);
});
