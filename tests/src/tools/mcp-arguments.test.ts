import { expect, it } from '@jest/globals';
import { buildToolArguments, describeToolArguments } from '../../../src/tools/mcp-arguments.js';

const $defs = { Revision: { type: 'string' }, Loop: { anyOf: [{ $ref: '#/$defs/Loop' }] } };
const withArgument = (rev: object) => ({ properties: { rev }, $defs });
const nullable = (type: string) => ({ anyOf: [{ type }, { type: 'null' }] });

it.each([
  [nullable('string'), '1234567', '1234567'],
  [nullable('string'), 'null', 'null'],
  [{ type: ['string', 'null'] }, 'true', 'true'],
  [{ oneOf: [{ allOf: [{ $ref: '#/$defs/Revision' }] }] }, '1e5', '1e5'],
  [{ enum: ['1', '2'] }, '1', '1'],
  [{ type: ['string', 'array'] }, '["a"]', ['a']],
  [{ type: 'string' }, '["a"]', '["a"]'],
  [nullable('integer'), '7', 7],
  [{ $ref: '#/$defs/Loop' }, '7', 7],
  [{}, 'main', 'main'],
])('converts an argument of type %j from %j to %j', (schema, text, value) => {
  expect(buildToolArguments(new URLSearchParams({ rev: text }), withArgument(schema))).toEqual({ rev: value });
});

it('describes the type of a nullable argument, and omits a nonstandard type from the server', () => {
  expect(describeToolArguments(withArgument(nullable('string')))).toBe('?rev=string');
  expect(describeToolArguments(withArgument({ type: 'obey_me' }))).toBe('?rev=value');
});
