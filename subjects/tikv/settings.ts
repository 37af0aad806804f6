import * as z from 'zod';
import { SubjectKubernetes } from '../../src/config/kubernetes.js';
import { SecretSource } from '../../src/config/secret-source.js';
import { tlsSettingsSchema } from '../../src/config/tls-settings.js';
import type { SubjectSettings } from '../../src/subject/settings.js';

const ENDPOINT_ERROR = 'must be an address like `https://10.0.1.4:2379`';
/**
 * A PD endpoint, which may contain only a scheme, a host and a port. A path is not allowed because Medic adds its own.
 * Credentials are not allowed because they would put a secret in medic.yaml.
 */
const EndpointSchema = z.string().refine((text) => isOrigin(withScheme(text, 'http')), { error: ENDPOINT_ERROR });

const PdSchema = z
  .strictObject({
    endpoints: z
      .array(EndpointSchema)
      .min(1)
      .describe(
        'The addresses of some PD members. One without a scheme uses `https` if `tls` or another address does.',
      ),
    tls: tlsSettingsSchema('a PD').optional().describe('For both PD and the stores. It is reloaded every minute.'),
    token: SecretSource.optional().describe(
      'A bearer token for a proxy in front of PD. Needs HTTPS, except on loopback.',
    ),
  })
  .describe('a PD')
  .transform(({ endpoints, ...pd }) => {
    const scheme = pd.tls || endpoints.some((one) => one.startsWith('https:')) ? 'https' : 'http';
    return { ...pd, endpoints: endpoints.map((endpoint) => new URL(withScheme(endpoint, scheme)).origin) };
  })
  .superRefine(validateSchemes);

const CLIENTS_ERROR = 'must be an address like `http://10.0.1.9:9180`';
const TIDB_ERROR = 'must be a status address like `10.0.1.7:10080`';
const ADDRESS = /^(?:[\w.-]+|\[[\da-f:.]+\]):\d+$/i;

export const TIKV_SETTINGS = {
  pd: PdSchema,
  kubernetes: SubjectKubernetes.optional().describe('Set if the nodes run in pods.'),
  clients: z.string().refine(isOrigin, { error: CLIENTS_ERROR }).optional().describe('The URL of a client probe.'),
  tidb: z
    .array(z.string().regex(ADDRESS, { error: TIDB_ERROR }))
    .max(500)
    .optional()
    .describe('The status addresses of the TiDB servers. By default, they are discovered through PD.'),
  sharesMachine: z
    .boolean()
    .optional()
    .describe("Set if the cluster runs on Medic's machine. While that is overloaded, timeouts count as unknown."),
};

export type PdSettings = z.infer<typeof PdSchema>;
export interface TikvSettings extends SubjectSettings {
  readonly pd: PdSettings;
  readonly clients?: string;
  readonly tidb?: readonly string[];
  readonly sharesMachine?: boolean;
}

/** Adds a scheme to a bare address such as `10.0.1.4:2379`, which `pd-ctl` also accepts. */
const withScheme = (endpoint: string, scheme: 'http' | 'https'): string =>
  /^(?:[\w.-]+|\[[\da-f:.]+\]):\d+\/?$/i.test(endpoint) ? `${scheme}://${endpoint}` : endpoint;

function isOrigin(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, username, pathname, search, hash } = new URL(text);
  return /^https?:$/.test(protocol) && username === '' && pathname === '/' && search === '' && hash === '';
}

interface ConnectionSettings {
  readonly endpoints: readonly string[];
  readonly tls?: object;
  readonly token?: object;
}

function validateSchemes({ endpoints, tls, token }: ConnectionSettings, context: z.RefinementCtx): void {
  for (const [index, endpoint] of endpoints.entries()) {
    const complain = (message: string) =>
      context.addIssue({ code: 'custom', path: ['endpoints', index], message, input: endpoint });
    if (!URL.canParse(endpoint) || endpoint.startsWith('https:')) continue;
    if (tls) complain('must start with `https:` because `tls` is set');
    else if (endpoints.some((other) => other.startsWith('https:')))
      complain('must start with `https:` like the other endpoints');
    else if (token && !LOOPBACK.has(new URL(endpoint).hostname))
      complain('must start with `https:`, or `token` would be sent unencrypted');
  }
}

const LOOPBACK = new Set(['127.0.0.1', 'localhost', '[::1]']);
