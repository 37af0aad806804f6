import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { serveHttp, type TestServer } from '../../support/http-server.js';
import { runCli } from './command-runner.js';

const buildSet = (name: string, containerPort: number, metadata = {}) => ({
  metadata: { name, ...metadata },
  spec: {
    serviceName: name,
    replicas: 3,
    template: { spec: { containers: [{ name, image: name, ports: [{ containerPort }] }] } },
  },
});

const buildPod = (name: string, spec = {}, metadata = {}) => ({
  metadata: { name, ...metadata },
  spec: { containers: [{ name, image: name }], ...spec },
});

const LISTS: Readonly<Record<string, readonly object[]>> = {
  '/apis/apps/v1/namespaces/shop/statefulsets': [
    buildSet('redis', 6379),
    buildSet('sentinel', 26379),
    buildSet('web', 80),
  ],
  '/apis/apps/v1/namespaces/blog/statefulsets': [],
  '/apis/apps/v1/namespaces/blog/deployments': [
    buildSet('web', 80),
    buildSet('nginx', 8080),
    { ...buildSet('old', 80), spec: { ...buildSet('old', 80).spec, replicas: 0 } },
  ],
  '/apis/apps/v1/namespaces/blog/daemonsets': [buildSet('logs', 2020)],
  '/apis/apps/v1/namespaces/huge/statefulsets': Array.from({ length: 501 }, (_, index) => buildSet(`s${index}`, 80)),
  '/apis/apps/v1/namespaces/empty/statefulsets': [],
  '/apis/apps/v1/namespaces/lobby/statefulsets': [],
  '/api/v1/namespaces/lobby/pods': [
    buildPod('clock'),
    buildPod('debug', { restartPolicy: 'Never' }),
    buildPod('backup-x', {}, { ownerReferences: [{ kind: 'Job', controller: true }] }),
  ],
  '/apis/apps/v1/namespaces/db/statefulsets': [
    buildSet('basic-pd', 2379, { ownerReferences: [{ kind: 'TidbCluster', name: 'basic' }] }),
  ],
  '/apis/pingcap.com/v1alpha1/namespaces/db/tidbclusters': [{ metadata: { name: 'basic' } }],
};

describe('medic init --kube', () => {
  const folder = mkdtempSync(join(tmpdir(), 'medic-init-kube-'));
  const [kubeconfig, out] = [join(folder, 'kubeconfig'), join(folder, 'medic.yaml')];
  let server: TestServer;
  beforeAll(async () => {
    server = await serveHttp(({ url = '' }, response) => {
      const items = LISTS[url.replace(/\?.*/, '')];
      response.writeHead(items ? 200 : 403).end(JSON.stringify(items ? { items } : { message: 'it is forbidden' }));
    });
    const config = {
      'current-context': 'prod',
      clusters: [{ name: 'mock', cluster: { server: server.origin, 'insecure-skip-tls-verify': true } }],
      users: [{ name: 'ana', user: { token: 'hunter2' } }],
      contexts: ['prod', 'staging'].map((name) => ({ name, context: { cluster: 'mock', user: 'ana' } })),
    };
    writeFileSync(kubeconfig, JSON.stringify(config));
  });
  beforeEach(() => {
    process.env.KUBECONFIG = kubeconfig;
    rmSync(out, { force: true });
  });
  afterAll(async () => {
    await server.close();
    rmSync(folder, { recursive: true });
  });

  async function init(...args: string[]) {
    const { code, err } = await runCli('init', '--out', out, ...args);
    return { code, err: err.join('\n') };
  }

  it.each([
    ['shop/redis', 'redis', ['statefulset/redis', 'statefulset/sentinel']],
    ['shop/web', 'service', ['statefulset/web']],
    ['db', 'tikv', ['tidbcluster/basic']],
  ])('writes a valid observe-only file for %s, which names the current context', async (target, type, workloads) => {
    expect(await init('--kube', target)).toMatchObject({ code: 0 });
    expect((await loadMedicConfig(out)).subjects).toMatchObject([
      { type, autonomy: 'observe', kubernetes: { workloads, kubeconfig: { file: kubeconfig, context: 'prod' } } },
    ]);
  });

  it.each([[['--kube', 'shop', '--kube', 'blog']], [['--kube', 'shop,blog']]])(
    'drafts every workload of %j',
    async (args) => {
      const { err } = await init(...args);
      expect((await loadMedicConfig(out)).subjects).toMatchObject([
        { name: 'redis' },
        { name: 'shop-web', minUp: 2 },
        { name: 'blog-web', minUp: 1, kubernetes: { namespace: 'blog', workloads: ['deployment/web'] } },
        { name: 'nginx', use: 'nginx', port: 8080 },
        { name: 'logs', kubernetes: { workloads: ['daemonset/logs'] } },
      ]);
      expect(err).toMatch(/left out the deployments of shop.*left out blog\/old/s);
    },
  );

  it('drafts a pod without a controller, and names the tasks and empty namespaces that it leaves out', async () => {
    const { err } = await init('--kube', 'empty,lobby');
    expect((await loadMedicConfig(out)).subjects).toMatchObject([
      { name: 'clock', minUp: 0, kubernetes: { workloads: ['pod/clock'] } },
    ]);
    expect(err).toMatch(/left out the namespace empty.*left out lobby\/debug: it is a pod that runs only once/s);
  });

  it('appends only what is new, and keeps every line of the file', async () => {
    await init('--kube', 'shop/web,shop/redis');
    const before = readFileSync(out, 'utf8').split('\n');
    await init('--kube', 'shop,blog/web', '--append');
    expect((await loadMedicConfig(out)).subjects.map(({ name }) => name)).toEqual(['web', 'redis', 'blog-web']);
    const after = readFileSync(out, 'utf8').split('\n');
    expect(before.filter((line) => !after.includes(line))).toEqual([]);
    expect((await init('--kube', 'shop', '--append')).err).toContain('MEDIC_INIT_EXISTS');
  });

  it('prefers --kubeconfig and --context', async () => {
    process.env.KUBECONFIG = join(folder, 'other');
    await init('--kube', 'db', '--kubeconfig', kubeconfig, '--context', 'staging');
    expect((await loadMedicConfig(out)).subjects).toMatchObject([
      { kubernetes: { kubeconfig: { context: 'staging' } } },
    ]);
  });

  it.each([
    [['--kube', 'huge'], 2, /501 services.*at most 500/s],
    [['--kube', 'shop/wep'], 2, /named wep.*--kube shop\/web/s],
    [['--kube', 'empty'], 2, /has no StatefulSet/],
    [['--kube', 'secret'], 4, /MEDIC_SERVICE_UNREADABLE.*403.*forbidden/s],
    [['--kube', '../db'], 2, /must be NAMESPACE/],
    [['--kube', 'db', '--context', 'typo'], 4, /one of: prod, staging/],
    [['--kube', 'db', '--kubeconfig', join(folder, 'missing')], 2, /ENOENT/],
    [['--kube', 'db', '--template', 'etcd'], 2, /cannot be combined/],
    [['--context', 'prod', '--template', 'etcd'], 2, /need --kube/],
  ])('refuses %j and writes nothing', async (args, code, message) => {
    expect(await init(...args)).toEqual({ code, err: expect.stringMatching(message) });
    expect(existsSync(out)).toBe(false);
  });

  it('does not quote a damaged kubeconfig', async () => {
    writeFileSync(join(folder, 'damaged'), 'token: [hunter2\n');
    const { code, err } = await init('--kube', 'db', '--kubeconfig', join(folder, 'damaged'));
    expect(code).toBe(2);
    expect(err).not.toContain('hunter2');
  });
});
