import { readFile } from 'node:fs/promises';
import type { RequestOptions } from 'node:https';
import { dirname, resolve } from 'node:path';
import type { KubeConfig } from '@kubernetes/client-node';
import { parse } from 'yaml';
import type { KubernetesAccess } from '../config/kubernetes.js';
import { readSecret } from '../config/secret-source.js';
import { readTls } from '../config/tls-files.js';
import { formatAddress } from '../subject/address.js';
import type { Env } from '../util/env.js';

export interface Credentials {
  readonly server: string;
  readonly options: RequestOptions;
}

export interface CredentialSource {
  /** Returns current credentials. Files are read on every call, so a rotated token takes effect immediately. */
  get(): Promise<Credentials>;
  /** Discards the token that an exec plugin returned, after the server has rejected it. */
  reset(): void;
}

const SERVICE_ACCOUNT_DIR = '/var/run/secrets/kubernetes.io/serviceaccount';

/** Uses the in-cluster API address and the pod's service account, unless the settings give a kubeconfig or a URL. */
export function withInClusterDefaults(access: KubernetesAccess, env: Env): KubernetesAccess {
  if (access.kubeconfig || access.url) return access;
  const { KUBERNETES_SERVICE_HOST: host = 'kubernetes.default.svc', KUBERNETES_SERVICE_PORT: port = '443' } = env;
  return {
    url: `https://${formatAddress({ host, port })}`,
    token: { file: `${SERVICE_ACCOUNT_DIR}/token` },
    tls: { ca: { file: `${SERVICE_ACCOUNT_DIR}/ca.crt` } },
    proxy: access.proxy,
  };
}

/** Loads the client library, which takes about a second and 60 MB. */
export const loadClientLibrary = () => import('@kubernetes/client-node');

/** Creates the source of Kubernetes credentials. A kubeconfig is used only if the settings name it explicitly. */
export function createCredentialSource(access: KubernetesAccess, env: Env): CredentialSource {
  // The library caches an exec plugin's token in the `KubeConfig`, so that object is kept until the file changes.
  let cached: { readonly text: string; readonly config: KubeConfig; readonly tokenFile?: string } | null = null;
  let pending: Promise<Credentials> | null = null;
  let shared: { readonly id: string; readonly agent: RequestOptions['agent'] } | null = null;

  async function getConfig(): Promise<KubeConfig> {
    if (!access.kubeconfig) return buildConfig(access, env);
    const text = await readFile(access.kubeconfig.file, 'utf8');
    if (cached?.text !== text) {
      const config = await parseKubeconfig(text, access.kubeconfig);
      cached = { text, config, tokenFile: findTokenFile(text, config) };
    }
    const { config, tokenFile } = cached;
    const file = tokenFile && resolve(dirname(access.kubeconfig.file), tokenFile);
    if (file) Object.assign(config.getCurrentUser() ?? {}, { token: await readSecret({ file }, env) });
    return config;
  }

  async function authenticate(): Promise<Credentials> {
    const config = await getConfig();
    const options: RequestOptions = {};
    await config.applyToHTTPSOptions(options);
    // Reuse one HTTPS agent to save CPU by resuming TLS sessions. The library would otherwise create an agent per
    // request.
    const cluster = config.getCurrentCluster();
    const id = [JSON.stringify(cluster), options.ca, options.cert, options.key].join();
    if (shared?.id !== id) shared = { id, agent: options.agent };
    return { server: cluster?.server ?? '', options: { ...options, agent: shared.agent } };
  }

  return {
    // Concurrent requests share one run of an exec plugin.
    get() {
      pending ??= authenticate().finally(() => {
        pending = null;
      });
      return pending;
    },
    reset() {
      cached = null;
    },
  };
}

async function parseKubeconfig(
  text: string,
  { file, context }: NonNullable<KubernetesAccess['kubeconfig']>,
): Promise<KubeConfig> {
  const config = new (await loadClientLibrary()).KubeConfig();
  try {
    config.loadFromString(text);
  } catch {
    // Do not pass on the parser's message, because it quotes the file, which contains credentials.
    throw new Error(`${file} is not a valid kubeconfig`);
  }
  config.makePathsAbsolute(dirname(file));
  // Like kubectl, resolve a plugin's relative path from the folder of the kubeconfig.
  for (const { exec } of config.getUsers())
    if (exec?.command?.includes('/')) exec.command = resolve(dirname(file), exec.command);
  if (context) config.setCurrentContext(context);
  if (config.getCurrentCluster()) return config;
  const names = config.getContexts().map(({ name }) => name);
  const wanted = context ? `context \`${context}\`` : 'current context';
  throw new Error(`${file} has no ${wanted} with a cluster; set \`context\` to one of: ${names.join(', ') || 'none'}`);
}

/** Returns the current user's `tokenFile`, which kubectl supports but the library ignores. */
function findTokenFile(text: string, config: KubeConfig): string | undefined {
  const { users }: { users?: { name: string; user?: { tokenFile?: string } }[] } = parse(text, {
    logLevel: 'silent',
    merge: true,
  });
  return users?.find(({ name }) => name === config.getCurrentUser()?.name)?.user?.tokenFile;
}

async function buildConfig({ url = '', token, tls = {}, proxy }: KubernetesAccess, env: Env): Promise<KubeConfig> {
  const { ca, cert, key } = await readTls(tls, env);
  const config = new (await loadClientLibrary()).KubeConfig();
  config.loadFromClusterAndUser(
    {
      name: 'cluster',
      server: url,
      caData: toBase64(ca),
      tlsServerName: tls.serverName,
      proxyUrl: typeof proxy === 'object' ? await readSecret(proxy, env) : proxy,
      // The library accepts a plain HTTP server only with this flag.
      skipTLSVerify: url.startsWith('http:'),
    },
    { name: 'medic', token: token && (await readSecret(token, env)), certData: toBase64(cert), keyData: toBase64(key) },
  );
  return config;
}

const toBase64 = (text: string | undefined): string | undefined => text && Buffer.from(text).toString('base64');
