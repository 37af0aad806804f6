import * as z from 'zod';
import { baseUrlSchema, isSecureUrl } from './address.js';
import { checkUniqueNames, shortNameSchema } from './name.js';
import { SecretSource } from './secret-source.js';

const TOOL_NAME_ERROR = 'must be a tool name as listed by the server';
const ReadToolName = z.string().regex(/^[\w.-]{1,128}$/, { error: TOOL_NAME_ERROR });

const FIRST_QUERY_ERROR = 'must be a tool listed in `reads`, with its arguments, like `search?query={{target}}`';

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
  .refine(({ url = 'https://a', token }) => !token || isSecureUrl(url), {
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
