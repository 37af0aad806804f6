import * as z from 'zod';
import { isBaseUrl } from './address.js';
import { ProxySetting } from './proxy.js';
import { SecretSource } from './secret-source.js';
import { tlsSettingsSchema } from './tls-settings.js';

const NAME_ERROR = 'must be a valid Kubernetes name, like `tidb-cluster`';
const Name = z.string().regex(/^[a-z0-9]([a-z0-9.-]{0,250}[a-z0-9])?$/, { error: NAME_ERROR });

/** TiDB Operator resources. `tidbclusters` belongs to version 1, and the others to version 2. */
export const OPERATOR_RESOURCES = ['tidbclusters', 'clusters', 'pdgroups', 'tikvgroups'] as const;

/**
 * A Kubernetes API server, accessed with a read-only account. Without `url`, Medic uses the cluster that it runs in and
 * its pod's service account.
 */
export const Kubernetes = z
  .strictObject({
    /** The namespace that the service runs in. */
    namespace: Name,
    url: z.string().refine(isBaseUrl, { error: 'must be a URL like `https://10.0.1.2:6443`' }).optional(),
    token: SecretSource.optional(),
    tls: tlsSettingsSchema('a Kubernetes').optional(),
    proxy: ProxySetting.optional(),
    /** Operator resources to read at the start of each ticket, in addition to pods and warnings. */
    operator: z.array(z.enum(OPERATOR_RESOURCES)).default([]),
    see: z.string().refine(isBaseUrl, { error: 'must be a URL like `https://dashboard.example.com`' }).optional(),
  })
  .refine(({ url, token, tls }) => url !== undefined || !(token || tls), {
    error: 'needs a `url` when `token` or `tls` is set',
  })
  .refine(({ url = 'https://a' }) => url.startsWith('https:'), { path: ['url'], error: 'must begin with `https:`' })
  .describe('a Kubernetes');

export type KubernetesConfig = z.infer<typeof Kubernetes>;
