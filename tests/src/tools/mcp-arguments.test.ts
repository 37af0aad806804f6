import { expect, it } from '@jest/globals';
import { buildToolArguments, findArgumentProblems } from '../../../src/tools/mcp-arguments.js';
import { TRACE_SEARCH } from './mcp-schemas.js';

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
  [{ type: 'array', items: { type: 'string' } }, '1234567', ['1234567']],
  [{ type: 'array', items: { type: 'integer' } }, '[1, 2]', [1, 2]],
])('converts an argument of type %j from %j to %j', (schema, text, value) => {
  expect(buildToolArguments(new URLSearchParams({ rev: text }), withArgument(schema))).toEqual({ rev: value });
});

it('collects a repeated parameter into an array', () => {
  const schema = withArgument({ type: 'array', items: { type: 'integer' } });
  expect(buildToolArguments(new URLSearchParams('rev=1&rev=2'), schema)).toEqual({ rev: [1, 2] });
});

const check = (query: string, schema: Record<string, unknown> = TRACE_SEARCH) =>
  findArgumentProblems(buildToolArguments(new URLSearchParams(query), schema), schema, (text) => text);

it.each([
  ['', 'service is required (string, length at least 1)'],
  ['service=', 'service must be string, length at least 1, not ""'],
  ['service=a&status=failed', 'status must be one of "ok", "error", not "failed"'],
  ['service=a&limit=101', 'limit must be integer, at least 1, at most 100, not 101'],
  ['service=a&limit=1.5', 'limit must be integer, at least 1, at most 100, not 1.5'],
  ['service=a&sample=0', 'sample must be number, above 0, not 0'],
  ['service=a&kinds=client&kinds=db', 'kinds.1 must be one of "client", "server", not "db"'],
  ['service=a&filters=[{"key":"k","op":"~"}]', 'filters.0.op must be one of "=", "!=", not "~"'],
  ['service=a&filters={"op":"="}', 'filters.0.key is required (string)'],
  ['service=a&max=3', 'max is unknown (use service, status, limit, sample, since, kinds, filters, version)'],
  ['service=a&version=1', 'version must be exactly 2, not 1'],
])('names what is allowed for `%s`', (query, problem) => {
  expect(check(query)).toEqual([problem]);
});

it('accepts arguments that fit, and leaves a pattern to the server', () => {
  expect(check('service=7&status=ok&limit=100&since=x&kinds=client&filters=[{"key":"k","op":"="}]')).toEqual([]);
});

it.each([
  ['rev=1&more=1', { ...withArgument({}), additionalProperties: true }],
  ['more=1', { type: 'object' }],
  ['', { ...withArgument({ type: 'string', default: 'main' }), required: ['rev'] }],
  ['rev=x', withArgument({ $ref: 'https://example.com/other.json' })],
  ['rev=x', withArgument({ $ref: '#/$defs/Loop' })],
  ['rev=v299', withArgument({ oneOf: Array.from({ length: 300 }, (_, at) => ({ const: `v${at}` })) })],
  ['rev={"a":"x"}', withArgument({ anyOf: [{ properties: { a: { type: 'integer' } } }, { type: 'object' }] })],
  ['rev=x', withArgument({ type: 7, enum: 'x', anyOf: {}, minLength: 'long', properties: [] })],
])('does not refuse `%s` where the schema may allow it', (query, schema) => {
  expect(check(query, schema)).toEqual([]);
});
