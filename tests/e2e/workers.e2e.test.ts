import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { readWatchers } from '../../app/client/watchers.js';
import { TASK_QUEUE } from '../../app/instance/start-worker.js';
import { assignOwners } from '../../app/worker/owners/assignment.js';
import { type SyntheticCluster, startSyntheticCluster } from '../../bench/synthetic-cluster.js';
import { hashText } from '../../src/util/hash-text.js';
import { createCommandRunner } from '../app/cli/command-runner.js';
import { findFreePort } from '../support/free-port.js';
import { type S3Server, startSeaweedFs } from '../support/seaweedfs.js';
import { withTemporalServer } from '../support/temporal-server.js';
import { until } from '../support/until.js';
import { startTestWorker, type TestWorker } from '../support/workers.js';

/** Maximum time for other workers to take over the services that a lost worker was monitoring. */
const TAKEOVER_WAIT = { deadlineMs: 30_000, everyMs: 250 };
const LONG_WAIT = { deadlineMs: 180_000, everyMs: 1_000 };
const SERVICES = ['c0', 'c1', 'proxy'];
const TOKEN = 'the-token-of-the-test-intake';

/** Stands in for `ssh`, and runs each command on this machine. */
const SSH = `#!/bin/sh
while [ "$1" != -- ]; do [ "$1" = -G ] && exit; shift; done
shift 2
cd "$(dirname "$0")" && HOME=$PWD exec setsid --wait sh -c "$*"
`;

const server = withTemporalServer();
const medic = createCommandRunner(['tickets', 'show', 'status']);
const originalEnv = { ...process.env };
const folder = mkdtempSync(join(tmpdir(), 'medic-workers-'));
const [identity, repairs] = [join(folder, 'lead.json'), join(folder, 'repairs')];
/** Only a worker that knows the pool's past can tell that a server is missing. */
const pool = { hasLostServer: false };
const proxy = createServer((_, response) =>
  response.end(JSON.stringify({ ready: pool.hasLostServer && !existsSync(repairs) ? 1 : 2 })),
);
const workers: Worker[] = [];
let store: S3Server;
let clusters: readonly SyntheticCluster[];
let config: object;

type Worker = TestWorker & { readonly web: number; readonly intake: number };

/**
 * A service's owner follows from a hash of each worker's home, which is in a random folder. With these homes, the first
 * worker has `proxy`, and `c0` moves whenever a worker is lost or returns. A fault that takes four handovers to show
 * would otherwise fail only one run in several.
 */
function chooseHomes(attempt = 0): readonly [string, string, string] {
  const [first, second, third] = [`first-${attempt}`, `second-${attempt}`, `third-${attempt}`];
  const getName = (home: string) => hashText(`${hostname()} ${join(folder, home)}`);
  const takes = (subject: string, home: string, other: string) => {
    const members = [home, other].map((one) => ({ name: getName(one), heartbeat: '', roster: [[subject]] }));
    return assignOwners(members).get(subject) === getName(home);
  };
  return takes('proxy', first, second) && takes('c0', first, second) && takes('c0', second, third)
    ? [first, second, third]
    : chooseHomes(attempt + 1);
}

/** Starts one of several workers, as if on its own machine. */
async function start(name: string): Promise<Worker> {
  const [web, intake, file] = [await findFreePort(), await findFreePort(), join(folder, `${name}.yaml`)];
  const ports = { web: { listen: web }, intake: { listen: intake, token: { env: 'TOKEN' } } };
  writeFileSync(file, JSON.stringify({ ...config, ...ports }));
  const env = { ...store.keys, TEMPORAL_ADDRESS: server.address, TOKEN, PATH: `${folder}:${process.env.PATH}` };
  const storeUrl = `s3://medic/workers?endpoint=${store.endpoint}`;
  const worker = { ...startTestWorker(name, { folder, config: file, store: storeUrl, env }), web, intake };
  workers.push(worker);
  const isUp = () => {
    const log = readFileSync(join(folder, `${name}.log`), 'utf8');
    if (/^MEDIC_/m.test(log)) throw new Error(log);
    return worker.isUp() || undefined;
  };
  await until(`${name} to be up`, isUp, LONG_WAIT);
  return worker;
}

/** Waits until every service is monitored by one of `live`, and those in `moved` by the first of them. */
const waitForOwners = (live: readonly Worker[], moved = ['c0']) =>
  until(
    `every service to be monitored, and ${moved.join(' and ')} by ${live[0]?.home}`,
    async () => {
      const watchers = await readWatchers(server.connected.client, TASK_QUEUE).catch(() => []);
      const placed = watchers.filter(({ subject, by }) =>
        (moved.includes(subject) ? live.slice(0, 1) : live).some((one) => by?.startsWith(one.identity())),
      );
      return placed.length === SERVICES.length || undefined;
    },
    TAKEOVER_WAIT,
  );

async function waitForText(what: RegExp, read: () => Promise<string>): Promise<void> {
  let seen = '';
  const isThere = async () => {
    seen = await read().catch(String);
    return what.test(seen) || undefined;
  };
  await until(String(what), isThere, { ...LONG_WAIT, seen: () => seen });
}

const run = async ({ home }: Worker, ...words: string[]) => (await medic(...words, '--home', home)).out.join('\n');

const readStates = async ({ web }: Worker) =>
  [...(await (await fetch(`http://127.0.0.1:${web}/api/v1/subjects`)).text()).matchAll(/"state":\s*"(\w+)"/g)]
    .map(([, state]) => state)
    .join(' ');

beforeAll(async () => {
  [store, clusters] = await Promise.all([
    startSeaweedFs(),
    Promise.all([0, 1].map((id) => startSyntheticCluster({ id, stores: 3, regions: 10 }))),
    once(proxy.listen(0, '127.0.0.1'), 'listening'),
  ]);
  Object.assign(process.env, store.keys);
  const playbooks = join(folder, 'playbooks');
  mkdirSync(playbooks);
  writeFileSync(join(folder, 'ssh'), SSH, { mode: 0o755 });
  const step = {
    run: `echo ran >> ${repairs}`,
    describe: 'add a server',
    stops: false,
    undo: { needless: 'harmless' },
  };
  const about = { title: 'add a server', refutedBy: 'all servers are ready', effect: 'none', risk: 'none' };
  const playbook = { version: 1, name: 'add', ...about, subjects: ['service'], cures: ['server-lost'], steps: [step] };
  writeFileSync(join(playbooks, 'add.yaml'), JSON.stringify(playbook));
  const { out, err } = await medic('auth', 'create-identity', '--name', 'lead', '--file', identity);
  const check = { id: 'server-lost', title: '{{node}} has lost a server', severity: 'high' };
  config = {
    version: 1,
    people: [{ name: 'lead', key: /ed25519:[\w-]+/.exec([...out, ...err].join())?.[0], roles: ['lead'] }],
    roles: { lead: { approve: ['reversible'], subjects: ['all'] } },
    subjects: [
      ...clusters.map(({ endpoint }, id) => ({ name: `c${id}`, type: 'tikv', pd: { endpoints: [endpoint] } })),
      {
        name: 'proxy',
        type: 'service',
        autonomy: 'ask',
        playbooks,
        hosts: [{ name: 'proxy-1', address: '127.0.0.1', transport: 'ssh' }],
        port: proxy.address().port,
        minUp: 0,
        sources: { pool: { http: 'http://{{address}}/' } },
        checks: [{ ...check, when: "peak(pool.ready, '24h') > pool.ready" }],
      },
    ].map((subject) => ({ ...subject, environment: 'production' })),
  };
}, 240_000);

afterAll(async () => {
  await Promise.all(workers.map((worker) => worker.stop()));
  for (const cluster of clusters) cluster.close();
  proxy.close();
  await store.stop();
  process.env = originalEnv;
  rmSync(folder, { recursive: true, force: true });
}, 60_000);

it('carries a standing fault and its pending approval past a killed and a frozen worker, and repairs it once', async () => {
  const homes = chooseHomes();
  const both = await Promise.all([start(homes[0]), start(homes[1])]);
  for (const worker of both) await waitForText(/^healthy healthy healthy$/, () => readStates(worker));
  clusters[0]?.killLastStore();
  pool.hasLostServer = true;
  await waitForText(/proxy\/1.*(approval|NEEDS YOU)/i, () => run(both[0], 'tickets'));

  // Only one of them handles alerts, so the other has to pass its webhook on.
  for (const { intake } of both) {
    const labels = { alertname: `Via${intake}`, severity: 'critical', service: 'c1' };
    const { status } = await fetch(`http://127.0.0.1:${intake}/intake/alertmanager`, {
      method: 'POST',
      headers: { authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' },
      body: JSON.stringify({ version: '4', alerts: [{ status: 'firing', labels, startsAt: new Date() }] }),
    });
    expect(status).toBe(200);
  }
  for (const { intake } of both) await waitForText(RegExp(`Via${intake}`), () => run(both[0], 'show', 'c1/1'));

  await waitForOwners(both, ['c0', 'proxy']);
  const [killed, survivor] = both;
  killed.signal('SIGKILL');
  await waitForOwners([survivor]);
  const third = await start(homes[2]);
  await waitForText(/NEEDS YOU/, () => run(survivor, 'show', 'c0/1'));
  expect(readdirSync(survivor.home)).not.toContain('evidence');

  await waitForOwners([survivor, third]);
  survivor.signal('SIGSTOP');
  await waitForOwners([third]);
  expect((await run(third, 'status')).match(RegExp(`\tmonitored by ${third.identity()}`, 'g'))).toHaveLength(3);
  survivor.signal('SIGCONT');
  await waitForOwners([survivor, third]);

  // A safety edit outlasts the only worker that had it, until a person adopts the earlier settings.
  const edited = `${survivor.home}.yaml`;
  writeFileSync(edited, readFileSync(edited, 'utf8').replace('"name":"lead"', '"name":"successor"'));
  await waitForText(/still has `people.lead.key`/, () => run(third, 'status'));
  await survivor.stop();
  const approve = () =>
    medic('approve', 'proxy/1', '--reason', 'it is still missing', '--identity', identity, '--home', third.home);
  await waitForText(/MEDIC_DECIDE_FORGED/, async () => (await approve()).err.join());
  expect(await run(third, 'config', 'adopt')).toContain('set\tpeople.lead.key');

  expect(existsSync(repairs)).toBe(false);
  await approve();
  await waitForText(/proxy\/1.*resolved/, () => run(third, 'tickets', '--all'));
  expect(readFileSync(repairs, 'utf8')).toBe('ran\n');
  // Whole lines, so that a failure shows what another ticket was about.
  const tickets = (await run(third, 'tickets', '--all')).match(/^(c0|proxy)\/\d+.*/gm)?.sort();
  expect(tickets).toEqual([expect.stringMatching(/^c0\/1\s/), expect.stringMatching(/^proxy\/1\s/)]);
}, 900_000);
