import { spawn } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer as createTcpServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { afterAll, afterEach, describe, expect, it } from '@jest/globals';
import { createEvaluator } from '../../../../src/checks/evaluator.js';
import { describeEvaluation } from '../../../../src/checks/record.js';
import { createSampler } from '../../../../src/checks/sampler.js';
import { planSources } from '../../../../src/checks/sources/plan.js';
import { EMPTY_OUTCOME, type Host } from '../../../../src/host/host.js';
import { createLocalHost } from '../../../../src/host/local.js';
import type { NodeDescription } from '../../../../src/subject/members.js';
import type { SubjectSettings } from '../../../../src/subject/settings.js';
import type { OpenSubject } from '../../../../src/subject/type.js';
import { packageRoot } from '../../../../src/util/package-root.js';
import { type BasicsOptions, withBasics } from '../../../../subjects/shared/basics/support.js';
import { loadChecks, NO_SELF, REDACTOR } from '../../../src/checks/fixtures.js';
import { refusingServer, serveHttp } from '../../../support/http-server.js';

const folder = mkdtempSync(join(tmpdir(), 'medic-basics-'));
const cleanups: (() => unknown)[] = [];
afterEach(() => Promise.all(cleanups.splice(0).map((close) => close())));
afterAll(() => rmSync(folder, { recursive: true }));

interface World extends Pick<BasicsOptions, 'listChecked'> {
  loginError?: string;
  /** Makes the sources those of a shipped pack. */
  isPack?: boolean;
}

/** Monitors two nodes on this machine. The result reads one check's sources again, and evaluates it. */
async function monitor(address: string, yaml = '{}', details: Partial<NodeDescription> = {}, world: World = {}) {
  const support = withBasics(
    {},
    { listChecked: world.listChecked, settings: { hosts: [{ transport: 'local' }] } as unknown as SubjectSettings },
  );
  const set = await loadChecks(yaml, { ...support, files: support.basicFiles });
  expect(set.mistakes).toEqual([]);
  if (world.isPack) for (const source of set.sources.values()) Object.assign(source, { isConfigured: undefined });
  const local = createLocalHost({ name: 'here', path: `${folder}:/usr/bin:/bin` });
  const commands: string[] = [];
  const host: Host = {
    name: 'here',
    run(request, signal) {
      commands.push(request.command);
      if (world.loginError) return Promise.resolve({ ...EMPTY_OUTCOME, failure: world.loginError });
      return local.run(request, signal);
    },
  };
  const nodes = ['a', 'b'].map((name) => ({ name, role: 'primary', parameters: { address, host: 'here' } }));
  const common = { host: 'here', sudo: false, runner: { kind: 'unknown' }, isUp: true, addresses: [address] };
  const subject = {
    commandClassifiers: [],
    httpClassifiers: [],
    nodes: () => nodes,
    describeNodes: () => nodes.map((node) => ({ ...node, ...common, ...details })),
  };
  const open = { subject, endpoints: () => ({}), hosts: new Map([['here', host]]) } as unknown as OpenSubject;
  const deps = { open, self: NO_SELF, env: {}, now: Date.now, watch: { sampleMs: 5_000 } };
  const samplers = new Map<string, ReturnType<typeof createSampler>>();
  return async (id: string) => {
    const checks = set.checks.filter((check) => check.id === id);
    const sampler = samplers.get(id) ?? createSampler(set, planSources(set, checks), deps);
    samplers.set(id, sampler);
    cleanups.push(sampler.close);
    sampler.setState(null);
    await sampler.read({ waitMs: 60_000, freshness: () => Number.POSITIVE_INFINITY });
    const round = sampler.getRound();
    const [result] = checks.flatMap((check) => createEvaluator({ ignoresFor: true }).evaluate(check, round));
    const getReading = (source: string) => round.getReading(source, nodes[0] ?? null);
    return { verdict: result?.verdict, details: result && describeEvaluation(result, REDACTOR), commands, getReading };
  };
}

async function listen(server: Server): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  cleanups.push(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it('reads the disks of all the nodes on a host with one command', async () => {
  const dataDir = mkdtempSync(join(folder, "it's $(data) "));
  const evaluate = await monitor(await listen(createTcpServer()), '{}', { dataDirs: [dataDir] });
  const { commands, getReading } = await evaluate('disk-nearly-full');
  expect(commands).toHaveLength(1);
  expect(getReading('resources')).toMatchObject({
    value: { disk: { percent: expect.any(Number) }, memory: { of: 'host' } },
  });
});

describe('a file system that the configuration does not name', () => {
  /** Only a child of the unit's main process has a file there, which is deleted and open for reading. */
  async function readResources(dataDir: string, world?: World) {
    const path = `/dev/shm/medic-basics-${process.pid}`;
    writeFileSync(path, '');
    const file = openSync(path, 'r');
    rmSync(path);
    const script = 'cat <&0 & exec 3<&-; echo started; wait';
    const main = spawn('bash', ['-c', script, 'app', `--data-dir=${dataDir}`], {
      cwd: '/',
      stdio: ['pipe', 'pipe', 'ignore', file],
    });
    closeSync(file);
    cleanups.push(() => main.stdin?.end());
    await new Promise((resolve) => main.stdout?.once('data', resolve));
    writeFileSync(join(folder, 'systemctl'), `#!/bin/sh\necho MainPID=${main.pid}\n`, { mode: 0o755 });
    const runner = { kind: 'systemd', name: 'app', isUserUnit: false } as const;
    const evaluate = await monitor('127.0.0.1:1', '{}', { runner, dataDirs: [dataDir] }, world);
    return (await evaluate('disk-nearly-full')).getReading('resources');
  }

  it('is measured if any process of the node has a file open there', async () => {
    expect(await readResources(folder)).toMatchObject({
      fileSystems: { mounts: expect.arrayContaining(['/dev/shm']), gaps: [] },
    });
  });

  it("is checked even if the service's own check covers the data disk", async () => {
    expect(await readResources('/var/log', { listChecked: () => ['dataDisk'] })).toMatchObject({
      value: { disk: { mount: '/dev/shm' } },
    });
  });
});

it('asks the manager about a process again only once it has ended', async () => {
  const main = spawn('cat');
  cleanups.push(() => main.kill());
  const calls = join(folder, 'calls');
  writeFileSync(
    join(folder, 'systemctl'),
    `#!/bin/sh\necho >> ${calls}; echo MainPID=${main.pid}; echo NRestarts=2\n`,
    { mode: 0o755 },
  );
  const evaluate = await monitor('127.0.0.1:1', '{}', { runner: { kind: 'systemd', name: 'app', isUserUnit: false } });
  await evaluate('disk-nearly-full');
  expect((await evaluate('disk-nearly-full')).getReading('resources')).toMatchObject({ value: { restarts: 0 } });
  expect(readFileSync(calls)).toHaveLength(2);
  await new Promise((resolve) => main.once('exit', resolve).kill());
  await evaluate('disk-nearly-full');
  expect(readFileSync(calls)).toHaveLength(4);
});

describe('a command that never started', () => {
  const withCommand = (command: string) =>
    JSON.stringify({
      sources: { db: { command, readOnly: true, timeout: '30s' } },
      checks: [{ id: 'it', when: '!up(db)' }],
    });

  it('is unknown after a failed login, which is reported once it has worked', async () => {
    const loginError = 'ssh: Connection refused';
    const details = expect.stringContaining(loginError);
    const world: World = { loginError };
    const evaluate = await monitor('127.0.0.1:1', withCommand('true'), {}, world);
    expect(await evaluate('it')).toMatchObject({ verdict: 'unknown', details });
    expect(await evaluate('login-fails')).toMatchObject({ verdict: 'unknown', details });
    world.loginError = undefined;
    expect(await evaluate('login-fails')).toMatchObject({ verdict: 'passing' });
    world.loginError = loginError;
    expect(await evaluate('login-fails')).toMatchObject({ verdict: 'failing', details });
  });

  it.each([
    ['no-such-client', 'unknown'],
    ['false', 'failing'],
  ])('is told from one that failed: %s', async (command, verdict) => {
    const evaluate = await monitor('127.0.0.1:1', withCommand(command));
    expect(await evaluate('it')).toMatchObject({ verdict });
  });
});

it('names Medic in its requests', async () => {
  const server = await serveHttp(
    ({ headers }, response) => void response.writeHead(headers['user-agent'] === 'medic' ? 200 : 500).end(),
  );
  cleanups.push(server.close);
  const evaluate = await monitor(server.address, 'sources: { s: { http: "http://{{address}}/", timeout: 30s } }');
  expect(await evaluate('requests-fail')).toMatchObject({ verdict: 'passing' });
});

describe('a source without a check', () => {
  const alone = (source: object, checks: object[] = []) =>
    JSON.stringify({ sources: { s: { timeout: '30s', ...source } }, checks });

  it.each([
    [200, 'passing'],
    [302, 'passing'],
    [403, 'unknown'],
    [404, 'failing'],
    [500, 'failing'],
  ])('with the status %d is %s', async (status, verdict) => {
    const server = await serveHttp((_, response) => void response.writeHead(status).end());
    cleanups.push(server.close);
    const perNode = await monitor(server.address, alone({ http: 'http://{{address}}/' }));
    expect(await perNode('requests-fail')).toMatchObject({ verdict });
    const shared = await monitor(server.address, alone({ http: `http://${server.address}/`, scope: 'cluster' }));
    expect(await shared('shared-requests-fail')).toMatchObject({ verdict });
  });

  it.each([
    [{ command: 'true' }, [], 'passing'],
    [{ command: 'false' }, [], 'failing'],
    [{ command: 'no-such-client', readOnly: true }, [], 'unknown'],
    [{ tcp: '{{address}}' }, [], 'failing'],
    [{ command: 'false' }, [{ id: 'it', when: 's > 1', severity: 'info' }], 'failing'],
    [{ command: 'false' }, [{ id: 'it', when: 'status(s) == 0', enabled: false }], undefined],
    [{ command: 'false' }, [{ id: 'it', when: 's > 1', symptom: 'responds' }], undefined],
  ])('%j with %j has the default result %s', async (source, checks, verdict) => {
    const server = await refusingServer();
    cleanups.push(server.close);
    const evaluate = await monitor(server.address, alone(source, checks));
    expect(await evaluate('requests-fail')).toMatchObject({ verdict });
  });
});

describe('the served certificate', () => {
  const configFile = join(folder, 'app.conf');
  writeFileSync(configFile, 'cert_file = /etc/app/server.crt\n');
  const clientFile = join(folder, 'client.conf');
  writeFileSync(clientFile, 'db_ssl_ca = /etc/ca.pem\nsslrootcert: /etc/root.crt\n');

  it.each([
    ['without a source', '{}'],
    ["despite a pack's default of HTTP", 'sources: { page: { http: "http://{{address}}/" } }'],
  ])('is read if the configuration names a certificate, %s', async (_, yaml) => {
    const [cert, key] = ['server.pem', 'server.key'].map((name) =>
      readFileSync(join(packageRoot(), 'tests/fixtures/tls', name)),
    );
    const address = await listen(createTlsServer({ cert, key }, (socket) => socket.resume()));
    const evaluate = await monitor(address, yaml, { configFiles: [configFile] }, { isPack: true });
    expect(await evaluate('certificate-expired')).toMatchObject({ verdict: 'passing' });
  });

  it.each([
    { configFiles: [], handshakes: 0 },
    { configFiles: [configFile], handshakes: 2 },
    { configFiles: [clientFile], handshakes: 0 },
    { configFiles: [configFile], yaml: 'sources: { page: { http: "http://{{address}}/" } }', handshakes: 0 },
  ])('costs two plain servers $handshakes handshakes in all', async ({ configFiles, yaml, handshakes }) => {
    let connections = 0;
    const server = createTcpServer((socket) => {
      connections += 1;
      socket.on('error', () => {}).end('ERROR unknown command\r\n');
    });
    const evaluate = await monitor(await listen(server), yaml, { configFiles });
    await evaluate('certificate-expired');
    expect(await evaluate('certificate-expired')).toMatchObject({ verdict: 'unknown' });
    expect(connections).toBe(handshakes);
  });
});

describe('a failed request', () => {
  const withCheck = (when: string) =>
    JSON.stringify({
      sources: { page: { http: 'http://{{address}}/', timeout: '30s' } },
      checks: [{ id: 'it', when }],
    });

  async function serve(when: string) {
    const world = { status: 200 as number | 'reset' };
    const server = await serveHttp(({ socket }, response) => {
      if (world.status === 'reset') socket.destroy();
      else response.writeHead(world.status).end('1');
    });
    cleanups.push(server.close);
    const evaluate = await monitor(server.address, withCheck(when));
    expect(await evaluate('requests-fail')).toMatchObject({ verdict: 'passing' });
    return (status: typeof world.status) => {
      world.status = status;
      return evaluate('requests-fail');
    };
  }

  it('is a failure after a 5xx or a reset, but not after a 403', async () => {
    const answer = await serve('page > 5');
    expect(await answer(503)).toMatchObject({ verdict: 'failing', details: expect.stringContaining('503') });
    expect(await answer('reset')).toMatchObject({ verdict: 'failing' });
    expect(await answer(403)).toMatchObject({ verdict: 'passing' });
  });

  it('is left to a check that tests for it', async () => {
    expect(await (await serve('!up(page)'))('reset')).toMatchObject({ verdict: 'passing' });
    const answer = await serve('status(page) >= 500');
    expect(await answer(503)).toMatchObject({ verdict: 'passing' });
    expect(await answer('reset')).toMatchObject({ verdict: 'failing' });
  });

  it('stays unknown if the address has never worked', async () => {
    const server = await refusingServer();
    cleanups.push(server.close);
    const evaluate = await monitor(server.address, withCheck('page > 5'));
    expect(await evaluate('requests-fail')).toMatchObject({ verdict: 'unknown' });
  });
});
