import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { findOffsetAfterValue, findSyntaxError } from '../../pd/go-json.js';

describe("Go's JSON syntax errors", () => {
  it.each([
    ['', 'unexpected end of JSON input', 0],
    ['{"a":', 'unexpected end of JSON input', 5],
    ['{bad', "invalid character 'b' looking for beginning of object key string", 2],
    ['{"a" 1}', "invalid character '1' after object key", 6],
    ['{"a":1 2}', "invalid character '2' after object key:value pair", 8],
    ['[1 2]', "invalid character '2' after array element", 4],
    ['{} x', "invalid character 'x' after top-level value", 4],
    ['nope', "invalid character 'o' in literal null (expecting 'u')", 2],
    ['"\\a"', "invalid character 'a' in string escape code", 3],
    ['"\\u12g4"', "invalid character 'g' in \\u hexadecimal character escape", 6],
    ['?', "invalid character '?' looking for beginning of value", 1],
  ])('%j: %s', (text, message, offset) => expect(findSyntaxError(text)).toEqual({ message, offset }));

  it('never occur for the output of JSON.stringify', () => {
    fc.assert(fc.property(fc.jsonValue(), (value) => expect(findSyntaxError(JSON.stringify(value))).toBeNull()));
  });

  it('occur exactly when JSON.parse fails, for strings made of JSON characters', () => {
    const text = fc.array(
      fc.constantFrom('{', '}', '[', ']', '"', ':', ',', '1', '-', '.', 'e', ' ', 'true', 'null', '\\', 'a'),
    );
    fc.assert(
      fc.property(text, (parts) => {
        const joined = parts.join('');
        expect(findSyntaxError(joined) === null).toBe(isValidJson(joined));
      }),
      { numRuns: 2_000 },
    );
  });

  it("give the offset at which a key's value ends", () => {
    expect(findOffsetAfterValue('{"max-replicas": "x"}', 'max-replicas')).toBe(20);
    expect(findOffsetAfterValue('{"delay":"x"}', 'delay')).toBe(12);
  });
});

function isValidJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
