import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { parseLossless } from '../../../../subjects/tikv/observe/pd-readings.js';

describe("PD's JSON", () => {
  it('keeps every digit of IDs above 2^53 and parses other numbers as numbers', () => {
    expect(parseLossless('{"member_id":11494573939828987730,"id":4,"score":3336.7583455028525,"big":1e21}')).toEqual({
      member_id: '11494573939828987730',
      id: 4,
      score: 3336.7583455028525,
      big: 1e21,
    });
  });

  it('preserves every unsigned 64-bit ID', () => {
    fc.assert(
      fc.property(fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }), (id) => {
        expect(String(parseLossless(String(id)))).toBe(String(id));
      }),
    );
  });

  it('preserves negative integers', () => {
    expect(parseLossless('[-999999999999999, -9007199254740993]')).toEqual([-999999999999999, '-9007199254740993']);
  });

  it('leaves strings and other numbers unchanged, even if they contain something that looks like an ID', () => {
    const text = fc.oneof(fc.string(), fc.constantFrom('a: 12345678901234567890, b', '[11494573939828987730]', '\\"'));
    fc.assert(
      fc.property(
        fc.array(fc.record({ text, number: fc.double({ noNaN: true, noDefaultInfinity: true }) })),
        (list) => {
          const adjustedList = list.map((one) => ({ ...one, number: Number.isInteger(one.number) ? 0.5 : one.number }));
          expect(parseLossless(JSON.stringify(adjustedList, null, 2))).toEqual(adjustedList);
        },
      ),
    );
    expect(parseLossless('{"a: 12345678901234567890":0.12345678901234566,"id":12345678901234567890}')).toEqual({
      'a: 12345678901234567890': 0.12345678901234566,
      id: '12345678901234567890',
    });
  });
});
