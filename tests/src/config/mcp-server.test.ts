import { expect, it } from '@jest/globals';
import { McpServers } from '../../../src/config/mcp-server.js';

const URL = 'https://mcp.example.com/mcp';
const SECRET = { env: 'KEY' };
const parse = (server: object) => McpServers.safeParse([{ name: 'traces', url: URL, reads: ['find'], ...server }]);

it.each([
  [{ headers: { 'X-Api-Key': SECRET, 'X-Tenant': 'shop' }, token: SECRET, note: 'Use it for slow requests.' }],
  [{ url: 'http://mcp.example.com', headers: { 'X-Tenant': 'shop' } }],
])('accepts %j', (server) => {
  expect(parse(server).error).toBeUndefined();
});

it.each([
  [{ headers: { Authorization: 'Basic canary' } }, 'must take Authorization from a secret'],
  [{ headers: { 'X-Tenant': 'canary\r\nHost: other' } }, 'one line of at most 8192 ASCII characters'],
  [{ headers: { 'X Tenant': 'shop' } }, 'names of HTTP headers'],
  [{ headers: { 'Mcp-Session-Id': '1' } }, 'which Medic sets itself'],
  [{ headers: Object.fromEntries(Array.from({ length: 21 }, (_, at) => [`h${at}`, 'a'])) }, 'at most 20 headers'],
  [{ headers: { authorization: SECRET }, token: SECRET }, 'not both'],
  [{ url: 'http://mcp.example.com', headers: { 'X-Api-Key': SECRET } }, 'must begin with `https:`'],
  [{ url: undefined, command: ['server'], headers: { 'X-Tenant': 'shop' } }, 'only with `url`'],
])('refuses %j', (server, message) => {
  const { error } = parse(server);
  expect(error?.issues).toMatchObject([{ message: expect.stringContaining(message) }]);
  expect(JSON.stringify(error?.issues)).not.toContain('canary');
});
