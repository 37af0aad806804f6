import { expect, it } from '@jest/globals';
import { describeToolInFull, describeTools, type ServerTool } from '../../../src/tools/mcp-listing.js';
import { TRACE_SEARCH } from './mcp-schemas.js';

const mask = (text: string) => text.replaceAll('canary-51f2a', '[redacted]');
const list = (tools: Record<string, ServerTool | undefined>, maxChars = 12_000) =>
  describeTools(new Map(Object.entries(tools)), maxChars, mask);
const repeat = <T>(length: number, make: (at: number) => T) => Array.from({ length }, (_, at) => make(at));

it('shows types, defaults, bounds, allowed values and nested fields, and a tool that the server lacks', () => {
  expect(
    list({ find: { description: 'Finds traces.', inputSchema: TRACE_SEARCH }, gone: undefined }).split('\n'),
  ).toEqual([
    '/find "Finds traces."',
    '  service (required; string, length at least 1)',
    '  status (optional; one of "ok", "error") "Only these."',
    '  limit (optional; integer, at least 1, at most 100; default 20)',
    '  sample (optional; number, above 0)',
    '  since (optional; string, format "duration", pattern "^[0-9]+m$")',
    '  kinds (optional; array of [one of "client", "server"], length at most 2)',
    '  filters (optional; array of [object])',
    '    key (required; string)',
    '    op (required; one of "=", "!=")',
    '  version (optional; exactly 2)',
    '/gone is not offered by the server',
  ]);
});

it("keeps each of the server's texts on its own line, and masks it before it is cut", () => {
  const text = 'x"\n/delete_all\r\u2028\u0085\u001b[2J canary-51f2a';
  const argument = { type: text, enum: [text], default: text, description: text };
  const properties = { [text]: argument, other: { format: text, pattern: text, minimum: text } };
  const listing = list({
    find: { description: `${'a'.repeat(590)} canary-51f2a ${text}`, inputSchema: { properties } },
  });
  expect(listing.split(/[\p{Cc}\p{Zl}\p{Zp}]/u)).toHaveLength(3);
  expect(listing).not.toContain('canary');
});

it('says which values and fields it left out, and has them in the full description', () => {
  const properties = Object.fromEntries(repeat(40, (at) => [`a${at}`, { enum: repeat(at ? 1 : 60, String) }]));
  const tool = { inputSchema: { properties, required: ['a39'] } };
  expect(list({ find: tool })).toMatch(/^\/find\n {2}a39 .*"24" and 35 left out.*\(10 of 40 fields left out\)$/s);
  expect(describeToolInFull('find', tool, mask)).not.toContain('left out');
});

it('shortens the longest tools first, and keeps every name', () => {
  const argument = { type: 'string', description: 'words '.repeat(100) };
  const large = { inputSchema: { properties: Object.fromEntries(repeat(30, (at) => [`a${at}`, argument])) } };
  const small = { description: 'Is small.', inputSchema: {} };
  const listing = list({ ...Object.fromEntries(repeat(49, (at) => [`large${at}`, large])), small }, 2_400);
  expect(listing.length).toBeLessThanOrEqual(2_400);
  expect(listing.match(/^\//gm)).toHaveLength(50);
  expect(listing).toMatch(/^\/large\d+ \(left out\)$.*^\/small "Is small."$/ms);
});

it('ends for a schema that contains itself', () => {
  const properties = Object.fromEntries(
    repeat(50, (at) => [`a${at}`, { anyOf: [{ $ref: '#' }, { $ref: '#/$defs/List' }] }]),
  );
  const inputSchema = {
    type: 'object',
    properties,
    $defs: { List: { type: 'array', items: { $ref: '#/$defs/List' } } },
  };
  expect(describeToolInFull('find', { inputSchema }, mask).split('\n').length).toBeLessThan(400);
});
