import * as z from 'zod';
import { baseUrlSchema } from './address.js';
import { ProxySetting } from './proxy.js';
import { addIssue } from './schema-issues.js';
import { SecretSource } from './secret-source.js';
import { tlsSettingsSchema } from './tls-settings.js';

const NAME_ERROR = 'must be a valid Kubernetes name, like `tidb-cluster`';
const Name = z.string().regex(/^[a-z0-9]([a-z0-9.-]{0,250}[a-z0-9])?$/, { error: NAME_ERROR });

/** TiDB Operator resources. `tidbclusters` belongs to version 1, and the others to version 2. */
export const OPERATOR_RESOURCES = ['tidbclusters', 'clusters', 'pdgroups', 'tikvgroups'] as const;

const ACCESS_FIELDS = {
  namespace: Name.describe('The namespace of the service.'),
  kubeconfig: z
    .strictObject({ file: z.string().min(1), context: z.string().min(1).optional() })
    .describe('a kubeconfig')
    .optional()
    .describe("A kubeconfig `file` and its `context`. Without this or `url`, Medic uses its pod's service account."),
  url: baseUrlSchema('must be a URL like `https://10.0.1.2:6443`', 'set `token` or `kubeconfig` instead')
    .optional()
    .describe('The API server.'),
  token: SecretSource.optional().describe('A bearer token for `url`.'),
  tls: tlsSettingsSchema('a Kubernetes').optional(),
  proxy: ProxySetting.optional().describe('An HTTP proxy.'),
  see: baseUrlSchema('must be a URL like `https://dashboard.example.com`')
    .optional()
    .describe('A dashboard that tickets link to.'),
};

/** Without `kubeconfig` or `url`, Medic uses the cluster that it runs in and its pod's service account. */
export type KubernetesAccess = Omit<z.infer<z.ZodObject<typeof ACCESS_FIELDS>>, 'namespace' | 'see'>;

function checkAccess({ kubeconfig, url, token, tls, proxy }: KubernetesAccess, context: z.RefinementCtx): void {
  const refuse = (message: string, path: string[] = []) => addIssue(context, path, message, path.length > 0 ? url : {});
  if (kubeconfig && (url || token || tls || proxy))
    refuse('takes either `kubeconfig`, or `url`, `token`, `tls` and `proxy`');
  else if (url === undefined && (token || tls)) refuse('needs a `url` when `token` or `tls` is set');
  if (url !== undefined && !url.startsWith('https:')) refuse('must begin with `https:`', ['url']);
}

export const Kubernetes = z
  .strictObject({
    ...ACCESS_FIELDS,
    operator: z
      .array(z.enum(OPERATOR_RESOURCES))
      .default([])
      .describe('TiDB Operator resources to read at the start of each ticket, besides pods and warnings.'),
  })
  .superRefine(checkAccess)
  .describe('a Kubernetes');

export type KubernetesConfig = z.infer<typeof Kubernetes>;

const MAX_WORKLOADS = 10;

export const Workload = z
  .string()
  .regex(/^(statefulset|deployment|daemonset|pod|tidbcluster)\/[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/, {
    error: 'must be `statefulset/NAME`, `deployment/NAME`, `daemonset/NAME`, `pod/NAME` or `tidbcluster/NAME`',
  });

export const SubjectKubernetes = z
  .strictObject({
    ...ACCESS_FIELDS,
    workloads: z.array(Workload).min(1).max(MAX_WORKLOADS).describe('The workloads whose pods run the nodes.'),
  })
  .superRefine(checkAccess)
  .describe('a Kubernetes');

export type SubjectKubernetesConfig = z.infer<typeof SubjectKubernetes>;

export interface PodSettings {
  readonly kubernetes?: SubjectKubernetesConfig;
}
