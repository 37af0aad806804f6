import * as z from 'zod';
import { isBaseUrl, isSecureUrl } from './address.js';
import { checkUniqueNames, shortNameSchema } from './name.js';
import { SecretSource } from './secret-source.js';

const TOOL_NAME_ERROR = 'must be a tool name as listed by the server';
const ReadToolName = z.string().regex(/^[\w.-]{1,128}$/, { error: TOOL_NAME_ERROR });

const FIRST_QUERY_ERROR = 'must be a tool listed in `reads`, with its arguments, like `search?query={{target}}`';

/** A Model Context Protocol server, and the tools on it that the team declares read-only. */
const McpServer = z
  .strictObject({
    name: shortNameSchema('grafana'),
    /** Command for a server that Medic starts and talks to over stdin and stdout. */
    command: z.array(z.string().min(1)).min(1).optional(),
    /** Extra environment variables for the server. Medic's own variables are not passed on. */
    env: z.record(z.string().regex(/^\w+$/), SecretSource).default({}),
    /** URL of a server that is already running, using streamable HTTP. */
    url: z.string().refine(isBaseUrl, { error: 'must be a URL like `https://mcp.example.com/mcp`' }).optional(),
    token: SecretSource.optional(),
    see: z.string().refine(isBaseUrl, { error: 'must be a URL like `https://grafana.example.com`' }).optional(),
    reads: z.array(ReadToolName).min(1).max(50),
    /** Tool calls to make at the start of each ticket. */
    first: z
      .array(z.string().regex(/^[\w.-]+(\?.*)?$/, { error: FIRST_QUERY_ERROR }))
      .max(3)
      .default([]),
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
