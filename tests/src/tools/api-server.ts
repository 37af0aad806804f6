import { spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Agent, fetch } from 'undici';
import { findFreePort } from '../../support/free-port.js';
import { installKubernetes } from '../../support/kubernetes-node/programs.js';
import { until } from '../../support/until.js';

/** A real Kubernetes API server with its own etcd. No pods actually run, so tests set their status. */
export interface ApiServer {
  readonly url: string;
  /** Path of the CA certificate. */
  readonly ca: string;
  /** Sends a request as the administrator. Throws if the server rejects it. */
  request(method: string, path: string, body?: object): Promise<Record<string, unknown>>;
}

/** Runs `work` with an API server, which is stopped afterwards even if the test fails. */
export async function withApiServer(work: (server: ApiServer) => Promise<void>): Promise<void> {
  const programs = await installKubernetes();
  const folder = await mkdtemp(join(tmpdir(), 'medic-kubernetes-'));
  const ends: (() => unknown)[] = [];
  const start = (file: string, args: readonly string[]) => {
    const child = spawn(file, args, { cwd: folder, stdio: 'ignore' });
    ends.push(() => child.kill('SIGKILL'));
  };
  const [client, peer, port] = [await findFreePort(), await findFreePort(), await findFreePort()];
  const [store, url, admin] = [`http://127.0.0.1:${client}`, `https://127.0.0.1:${port}`, randomUUID()];
  const agent = new Agent({ connect: { rejectUnauthorized: false } });
  const request: ApiServer['request'] = async (method, path, body) => {
    const kind = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const headers = { authorization: `Bearer ${admin}`, 'content-type': kind };
    const answer = await fetch(`${url}${path}`, { method, headers, body: JSON.stringify(body), dispatcher: agent });
    const responseBody = (await answer.json()) as Record<string, unknown>;
    if (!answer.ok) throw new Error(`${method} ${path}: ${JSON.stringify(responseBody)}`);
    return responseBody;
  };
  try {
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    await writeFile(join(folder, 'accounts.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
    await writeFile(join(folder, 'tokens.csv'), `${admin},admin,1,"system:masters"\n`);
    const peers = `http://127.0.0.1:${peer}`;
    start(join(programs, 'etcd'), [
      ...['--data-dir=etcd', '--unsafe-no-fsync', `--listen-client-urls=${store}`, `--advertise-client-urls=${store}`],
      ...[
        `--listen-peer-urls=${peers}`,
        `--initial-advertise-peer-urls=${peers}`,
        `--initial-cluster=default=${peers}`,
      ],
    ]);
    start(join(programs, 'kube-apiserver'), [
      ...[`--etcd-servers=${store}`, `--secure-port=${port}`, '--bind-address=127.0.0.1', '--cert-dir=certificates'],
      ...['--service-account-issuer=https://medic', '--service-account-key-file=accounts.key'],
      ...['--service-account-signing-key-file=accounts.key', '--token-auth-file=tokens.csv'],
      ...['--authorization-mode=RBAC', '--disable-admission-plugins=ServiceAccount'],
      '--service-cluster-ip-range=10.0.0.0/24',
    ]);
    const isReady = () =>
      request('GET', '/api/v1/namespaces/default').then(
        () => true,
        () => undefined,
      );
    await until('the API server is ready', isReady, { deadlineMs: 120_000, everyMs: 250 });
    await work({ url, ca: join(folder, 'certificates', 'apiserver.crt'), request });
  } finally {
    for (const end of ends) end();
    await agent.destroy();
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}
