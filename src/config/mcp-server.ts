import * as z from 'zod';
import { baseUrlSchema, isSecureUrl } from './address.js';
import { checkUniqueNames, shortNameSchema } from './name.js';
import { addIssue } from './schema-issues.js';
import { SecretSource } from './secret-source.js';

const TOOL_NAME_ERROR = 'must be a tool name as listed by the server';
const ReadToolName = z.string().regex(/^[\w.-]{1,128}$/, { error: TOOL_NAME_ERROR });

const FIRST_QUERY_ERROR = 'must be a tool listed in `reads`, with its arguments, like `search?query={{target}}`';

const MAX_HEADERS = 20;
const MAX_HEADER_CHARS = 8_192;

/** HTTP or MCP sets these itself. */
const RESERVED_HEADER =
  /^(host|accept|connection|upgrade|expect|keep-alive|transfer-encoding|content-.*|mcp-.*|last-event-id)$/i;
const CREDENTIAL_HEADER = /^(proxy-)?authorization$|cookie|(key|token|secret|password)$/i;

const HeaderValues = z.record(z.string(), z.union([z.string(), SecretSource]));

/** A message never repeats a value, which may be a credential. */
function checkHeaders(headers: z.infer<typeof HeaderValues>, context: z.RefinementCtx): void {
  const names = Object.keys(headers);
  if (names.length > MAX_HEADERS) addIssue(context, [], `must have at most ${MAX_HEADERS} headers`, names.length);
  for (const [name, value] of Object.entries(headers)) {
    const problem = findHeaderProblem(name, value);
    if (problem) addIssue(context, [], problem, name);
  }
}

function findHeaderProblem(name: string, value: string | SecretSource): string | null {
  if (!/^[\w-]{1,100}$/.test(name)) return 'must have names of HTTP headers as its keys';
  if (RESERVED_HEADER.test(name)) return `must not have ${name}, which Medic sets itself`;
  if (typeof value !== 'string') return null;
  if (CREDENTIAL_HEADER.test(name)) return `must take ${name} from a secret, like \`{ env: VARIABLE }\``;
  return isHeaderValue(value) ? null : `must give ${name} ${HEADER_VALUE_RULE}`;
}

export const isHeaderValue = (value: string): boolean => value.length <= MAX_HEADER_CHARS && !/[^ -~]/.test(value);

export const HEADER_VALUE_RULE = `one line of at most ${MAX_HEADER_CHARS} ASCII characters`;

const hasSecret = (headers: object): boolean => Object.values(headers).some((value) => typeof value !== 'string');

/** A Model Context Protocol server, and the tools on it that the team declares read-only. */
const McpServer = z
  .strictObject({
    name: shortNameSchema('grafana').describe('Appears in queries as `mcp-NAME`.'),
    command: z.array(z.string().min(1)).min(1).optional().describe("Starts the server, as Medic's user."),
    env: z
      .record(z.string().regex(/^\w+$/), SecretSource)
      .default({})
      .describe("Variables for that command. Of Medic's own, it gets only basic ones such as `PATH`."),
    url: baseUrlSchema('must be a URL like `https://mcp.example.com/mcp`', 'set `token` instead')
      .optional()
      .describe('A server that is already running, over streamable HTTP.'),
    token: SecretSource.optional().describe('A bearer token for `url`.'),
    headers: HeaderValues.superRefine(checkHeaders)
      .optional()
      .describe(`Up to ${MAX_HEADERS} HTTP headers for \`url\`. A value is text or a secret.`),
    note: z
      .string()
      .trim()
      .min(1)
      .max(2_000)
      .optional()
      .describe('What Claude should know about this server, such as when to use it and which values to pass.'),
    see: baseUrlSchema('must be a URL like `https://grafana.example.com`')
      .optional()
      .describe('The address that tickets link to.'),
    reads: z
      .array(ReadToolName)
      .min(1)
      .max(50)
      .describe('The only tools that Medic may call. List only read-only ones.'),
    first: z
      .array(z.string().regex(/^[\w.-]+(\?.*)?$/, { error: FIRST_QUERY_ERROR }))
      .max(3)
      .default([])
      .describe(
        'Calls to make at the start of each ticket, such as `search?query={{target}}`. `{{address}}` also works.',
      ),
  })
  .refine(({ command, url }) => (command === undefined) !== (url === undefined), {
    error: 'needs either `command` or `url`, but not both',
  })
  .refine(({ url, headers }) => !headers || url !== undefined, {
    error: 'takes `headers` only with `url`; give a command its settings in `env`',
  })
  .refine(({ token, headers = {} }) => !token || !Object.keys(headers).some((name) => /^authorization$/i.test(name)), {
    error: 'takes `token` or an `Authorization` header, not both',
  })
  .refine(({ url = 'https://a', token, headers = {} }) => isSecureUrl(url) || !(token || hasSecret(headers)), {
    path: ['url'],
    error: 'must begin with `https:` when a secret is sent',
  })
  .refine(({ reads, first }) => first.every((one) => reads.includes(one.replace(/\?.*$/s, ''))), {
    path: ['first'],
    error: FIRST_QUERY_ERROR,
  })
  .describe('an MCP server');

export const McpServers = z.array(McpServer).max(10).superRefine(checkUniqueNames);

export type McpServerConfig = z.infer<typeof McpServer>;
