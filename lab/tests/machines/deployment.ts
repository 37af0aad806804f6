import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';
import type { Notification } from '../../../src/domain/ticket/notification.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { receiver } from '../../../tests/support/receiver.js';
import { seaweedFs } from '../../../tests/support/seaweedfs.js';
import { provideAccess, USER } from '../../machines/access.js';
import { inside } from '../../machines/inside.js';
import { startMachines } from '../../machines/machines.js';
import type { LabNetwork } from '../../machines/network.js';
import { redisProgram } from '../../redis/program.js';
import { composed, type Plan, serviceText, unitFiles } from './composed.js';
import { isOnPostgres, POSTGRES, TEMPORAL, TEMPORAL_PORT, temporalPlans } from './temporal-plans.js';

export const WORKERS = ['worker-1', 'worker-2', 'worker-3'] as const;
export type Worker = (typeof WORKERS)[number];
/** A machine that runs one service from deploy/. */
export type Part = 'temporal' | 'postgres' | 'store' | Worker;

interface Place {
  /** Name of the systemd unit. */
  readonly unit: string;
  /** Directory that the service writes to, on a disk small enough to fill. */
  readonly disk: string;
}

const WORKER: Place = { unit: 'medic', disk: '/var/lib/medic' };
const PLACES: Readonly<Record<Part, Place>> = {
  temporal: TEMPORAL,
  postgres: POSTGRES,
  store: { unit: 'store', disk: '/data' },
  'worker-1': WORKER,
  'worker-2': WORKER,
  'worker-3': WORKER,
};

export interface DeploymentOptions {
  /** Absolute path. */
  readonly dir: string;
  readonly network: LabNetwork;
  /** Ports of the Redis servers, which run on one additional machine. Each is a subject, such as `cache-6379`. */
  readonly caches: readonly number[];
}

export interface Deployment {
  /** `host:port` of Temporal. */
  readonly address: string;
  /** Returns the notifications sent to operators, in order. */
  told(): readonly Notification[];
  /** Kills the service with SIGKILL. systemd restarts it. */
  kill(part: Part): Promise<void>;
  /** Partitions the machine from all others. Its processes keep running. */
  cut(part: Part): Promise<void>;
  join(part: Part): Promise<void>;
  /** Fills the machine's disk. */
  fill(part: Part): Promise<void>;
  makeRoom(part: Part): Promise<void>;
  /** Runs a shell script as root and returns its output. */
  on(machine: Part | 'caches', script: string): Promise<string>;
  end(): Promise<void>;
}

/**
 * Starts the equivalent of `docker compose up` as systemd units on separate machines. The workers and the store follow
 * deploy/workers/compose.yaml, and Temporal follows `temporalPlans`.
 */
export async function startDeployment({ dir, network, caches }: DeploymentOptions): Promise<Deployment> {
  const names = ['caches', 'temporal', 'store', ...WORKERS, ...(isOnPostgres ? ['postgres'] : [])];
  const addressOf = (name: string) => `${network.prefix}.${10 + names.indexOf(name)}`;
  const places = names.map((name) => ({ name, address: addressOf(name) }));
  const hook = { host: `${network.prefix}.1`, port: 9_080 };
  await provideAccess(dir, places);
  const worker = workerPlan({ dir, medicYaml: medicYaml({ host: addressOf('caches'), caches, hook }) });
  const plans: Readonly<Record<string, Plan>> = {
    caches: await cachesPlan(caches),
    ...(await temporalPlans(addressOf('temporal'))),
    store: await storePlan(),
  };
  // Host names match the service names in the compose file.
  const hosts = places.map(({ name, address }) => `${address} ${name}${name === 'temporal' ? ' server' : ''}\n`);
  const machines = places.map((place) => {
    const { files = [], ...plan } = plans[place.name] ?? worker;
    return {
      ...place,
      ...plan,
      files: [{ path: '/etc/hosts', text: `127.0.0.1 localhost\n${hosts.join('')}` }, ...files],
    };
  });
  const end = await startMachines({ dir, network, machines, tell: (what) => process.stderr.write(`${what}\n`) });
  const people = await receiver(undefined, hook);
  const on: Deployment['on'] = (machine, script) => inside(dir, machine, ['bash', '-c', script]);
  const ballast = (part: Part) => `${PLACES[part].disk}/ballast`;
  const run = async (part: Part, script: string) => void (await on(part, script));
  return {
    address: `${addressOf('temporal')}:${TEMPORAL_PORT}`,
    told: () => people.received.map(({ body }) => JSON.parse(body).value),
    // `systemctl kill` prints a complaint about cgroup v1, which is ignored.
    kill: (part) => run(part, `systemctl kill --signal=KILL ${PLACES[part].unit} 2> /dev/null || true`),
    cut: (part) => run(part, 'iptables --wait -I INPUT ! -i lo -j DROP && iptables --wait -I OUTPUT ! -o lo -j DROP'),
    join: (part) => run(part, 'iptables --wait -F INPUT && iptables --wait -F OUTPUT'),
    fill: (part) => run(part, `! dd if=/dev/zero of=${ballast(part)} bs=4k 2> /dev/null`),
    makeRoom: (part) => run(part, `rm ${ballast(part)}`),
    on,
    async end() {
      await people.close();
      await end();
    },
  };
}

async function storePlan(): Promise<Plan> {
  const { unit, disk } = PLACES.store;
  const { command, environment } = composed('workers', 'store');
  return {
    sees: [{ here: await seaweedFs(), there: '/usr/local/bin/weed' }],
    volume: { there: disk, mib: 128 },
    files: [{ path: '/etc/service.env', text: environment }, ...unitFiles(unit, serviceText(`weed ${command}`))],
  };
}

/** SSH key that workers use to reach the cache machine. */
const KEY = '/etc/medic/id_ed25519';

/** Plans a worker as described in docs/workers.md: the unit from deploy/, with `worker` instead of `up`. */
function workerPlan({ dir, medicYaml }: { readonly dir: string; readonly medicYaml: object }): Plan {
  const { command, environment } = composed('workers', 'worker');
  const unit = readFileSync(join(packageRoot(), 'deploy/medic.service'), 'utf8');
  const ofLab = (name: string) => readFileSync(join(dir, 'ssh', name), 'utf8');
  return {
    sees: [
      { here: process.execPath, there: '/usr/local/bin/node' },
      { here: packageRoot(), there: '/opt/medic' },
    ],
    volume: { there: WORKER.disk, mib: 64 },
    files: [
      { path: '/usr/local/bin/medic', linkTo: '/opt/medic/medic' },
      { path: '/etc/medic/medic.yaml', text: stringify(medicYaml) },
      { path: '/etc/medic/environment', text: `${environment}${HOOK_SECRET}=a-secret-for-tests\n` },
      { path: KEY, text: ofLab('id_ed25519') },
      { path: '/etc/ssh/ssh_known_hosts', text: ofLab('known_hosts') },
      {
        path: '/etc/tmpfiles.d/medic.conf',
        text: `z ${KEY} 0600 ${USER} ${USER}\nd /etc/medic/knowledge 0755 ${USER} ${USER}\n`,
      },
      ...unitFiles(WORKER.unit, unit.replace('medic up', `medic ${command}`)),
    ],
  };
}

const HOOK_SECRET = 'MEDIC_HOOK_SECRET';

interface Cared {
  /** Address of the cache machine. */
  readonly host: string;
  readonly caches: readonly number[];
  readonly hook: { readonly host: string; readonly port: number };
}

const medicYaml = ({ host, caches, hook }: Cared) => ({
  version: 1,
  notify: [{ name: 'people', type: 'webhook', url: `http://${hook.host}:${hook.port}`, secret: { env: HOOK_SECRET } }],
  subjects: caches.map((port) => ({
    name: `cache-${port}`,
    type: 'redis',
    environment: 'practice',
    autonomy: 'playbooks',
    policy: '/opt/medic/policies/lab.yaml',
    redis: { endpoints: [`redis://${host}:${port}`] },
    hosts: [
      {
        name: 'caches',
        address: host,
        transport: 'ssh',
        ssh: { identity: KEY },
        services: [`redis-server@${port}`],
        sudo: true,
      },
    ],
  })),
});

/** Each server start takes a few seconds and appends a line to `/var/lib/starts`. */
const CACHE = `[Service]
ExecStartPre=/bin/sh -c 'echo %i >> /var/lib/starts; sleep 4'
ExecStart=/opt/redis/bin/redis-server --port %i --bind 0.0.0.0 --protected-mode no --save ""
[Install]
WantedBy=multi-user.target
`;

async function cachesPlan(caches: readonly number[]): Promise<Plan> {
  // A Redis installed here by Debian needs libraries that the machine lacks.
  const { server } = await redisProgram({ env: { ...process.env, PATH: '' } });
  return {
    sees: [{ here: dirname(dirname(server)), there: '/opt/redis' }],
    files: caches.flatMap((port) => unitFiles(`redis-server@${port}`, CACHE)),
  };
}
