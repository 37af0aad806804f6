import * as z from 'zod';
import { baseUrlSchema, isSecureUrl } from './address.js';
import { Kubernetes } from './kubernetes.js';
import { McpServers } from './mcp-server.js';
import { ProxySetting } from './proxy.js';
import { addIssue } from './schema-issues.js';
import { SecretSource } from './secret-source.js';
import { tlsSettingsSchema } from './tls-settings.js';

const ADDRESS_ERROR = 'must be a URL like `http://10.0.1.9:9090`';
const CREDENTIALS_ADVICE = 'set `user: NAME` and `password: { env: VARIABLE }` beside it';

const buildWebToolFields = (what: string) => ({
  url: baseUrlSchema(ADDRESS_ERROR, CREDENTIALS_ADVICE).describe(
    'The address that Medic queries, with any path prefix.',
  ),
  see: baseUrlSchema(ADDRESS_ERROR).optional().describe('The address that tickets link to. The default is `url`.'),
  token: SecretSource.optional().describe('A bearer token. Secrets are sent only over HTTPS or to loopback.'),
  user: z.string().min(1).optional().describe('The user name that goes with `password`.'),
  password: SecretSource.optional(),
  tls: tlsSettingsSchema(what).optional(),
  tenant: z
    .string()
    .min(1)
    .max(150)
    .optional()
    .describe('Sent as `X-Scope-OrgID` to a multi-tenant server, such as Mimir, Cortex or Loki.'),
  proxy: ProxySetting.optional().describe(
    'An HTTP proxy. Without it, Medic connects directly, even if `HTTPS_PROXY` is set.',
  ),
});

const WebToolSchema = z.strictObject(buildWebToolFields('a server'));

export type WebTool = z.infer<typeof WebToolSchema>;

/** Rejects settings that would expose a secret, or whose credentials are incomplete or conflicting. */
function checkAccess({ url, token, user, password }: WebTool, context: z.RefinementCtx): void {
  const refuse = (message: string, path: string[] = []) => addIssue(context, path, message, url);
  if ((user === undefined) !== (password === undefined)) refuse('needs `user` and `password` together');
  if (token && password) refuse('takes `token` or `password`, not both');
  if ((token || password) && !isSecureUrl(url)) refuse('must begin with `https:` when a secret is sent', ['url']);
}

const Loki = z
  .strictObject({
    ...buildWebToolFields('a Loki'),
    first: z
      .array(z.string().min(2).max(1_000))
      .max(3)
      .default([])
      .describe('LogQL queries to run at the start of each ticket. `{{target}}` is the failing node.'),
  })
  .superRefine(checkAccess)
  .describe('a Loki');

export type LokiTool = z.infer<typeof Loki>;

const buildWebToolSchema = (what: string) =>
  z.strictObject(buildWebToolFields(what)).superRefine(checkAccess).describe(what);

export const Tools = z
  .strictObject({
    prometheus: buildWebToolSchema('a Prometheus').optional().describe('A Prometheus-compatible API.'),
    alertmanager: buildWebToolSchema('an Alertmanager').optional().describe('Where Medic reads the firing alerts.'),
    loki: Loki.optional().describe('Where Medic reads logs.'),
    kubernetes: Kubernetes.optional().describe(
      'A namespace to query. It is ignored for a service that has its own `kubernetes`.',
    ),
    mcp: McpServers.optional().describe('Model Context Protocol servers.'),
  })
  .describe('the tools section');

export type ToolsConfig = z.infer<typeof Tools>;
