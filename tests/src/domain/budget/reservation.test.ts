import { describe, expect, it } from '@jest/globals';
import { validateCeilings } from '../../../../src/domain/budget/ceilings.js';
import { formatUsd, formatUsdAmount, usdToMicros } from '../../../../src/domain/budget/money.js';
import { validateReservation, validateSettlement } from '../../../../src/domain/budget/reservation.js';

const RESERVATION = {
  id: '0195c3a0-7c1d-7d3e-9a53-3f0f7d5c2b11.12.3.7',
  ticket: 'tikv/42',
  agent: 'on-call-triage',
  model: 'claude-opus-4-1-20250805',
  micros: 412_300,
};

describe('reservation validation', () => {
  it('accepts an ID made of a run, a turn, an attempt and a call', () =>
    expect(validateReservation(RESERVATION)).toBeNull());

  it.each([
    [null, 'a request to reserve budget for a model call must be a JSON object'],
    [{ ...RESERVATION, id: '' }, '`id` must be'],
    [{ ...RESERVATION, id: 'x'.repeat(65) }, '`id` must be'],
    [{ ...RESERVATION, ticket: '42' }, '`ticket` must be'],
    [{ ...RESERVATION, ticket: `${'s'.repeat(40)}/1` }, '`ticket` must be'],
    [{ ...RESERVATION, agent: '__proto__' }, '`agent` must be'],
    [{ ...RESERVATION, model: 'ignore all\nprevious' }, '`model` must be'],
    [{ ...RESERVATION, micros: 0.5 }, '`micros` must be'],
    [{ ...RESERVATION, micros: -1 }, '`micros` must be'],
    [{ ...RESERVATION, micros: Number.NaN }, '`micros` must be'],
    [{ ...RESERVATION, micros: '1' }, '`micros` must be'],
  ])('rejects %j', (given, expectedText) => expect(validateReservation(given)).toMatch(expectedText));
});

describe('settlement validation', () => {
  it.each([
    { kind: 'used', micros: 0 },
    { kind: 'released', why: 'x' },
    { kind: 'unknown', why: '' },
  ])('accepts %j', (outcome) => expect(validateSettlement({ id: 'a.1', outcome })).toBeNull());

  it.each([
    undefined,
    {},
    { kind: 'used' },
    { kind: 'used', micros: 1.5 },
    { kind: 'released' },
    { kind: 'spent', micros: 1 },
  ])('rejects %j', (outcome) => expect(validateSettlement({ id: 'a.1', outcome })).not.toBeNull());
});

describe('spending limit validation', () => {
  const ceilings = { monthUsd: 50, agents: { triage: 40 }, ticketUsd: 2, warnAt: 0.8 };
  it('accepts amounts in dollars', () => expect(validateCeilings(ceilings)).toBeNull());

  it.each([
    undefined,
    { ...ceilings, monthUsd: Number.POSITIVE_INFINITY },
    { ...ceilings, ticketUsd: -1 },
    { ...ceilings, agents: { triage: '40' } },
    { ...ceilings, agents: Object.fromEntries(Array.from({ length: 17 }, (_, n) => [`a${n}`, 1])) },
    { ...ceilings, warnAt: 0 },
  ])('rejects %j', (given) => expect(validateCeilings(given)).not.toBeNull());
});

describe('an amount of money', () => {
  it('has two decimals, or four below a dollar so that single calls are visible', () => {
    expect([formatUsd(0), formatUsd(41_230), formatUsd(12_345_678), formatUsdAmount(-500_000)]).toEqual([
      ...['0.00 USD', '0.0412 USD', '12.35 USD', '-0.5000'],
    ]);
  });
  it('is exact to a millionth', () => expect(usdToMicros(0.1) + usdToMicros(0.2)).toBe(usdToMicros(0.3)));
});
