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
/** A machine with one service of deploy/. */
export type Part = 'temporal' | 'postgres' | 'store' | Worker;

interface Place {
  /** Of systemd. */
  readonly unit: string;
  /** What the part writes is there, on a disk so small that it can be filled. */
  readonly disk: string;
}

const WORKER: Place = { unit: 'medic', disk: '/var/lib/medic' };
const PLACES: Readonly<Record<Part, Place>> = {
  temporal: TEMPORAL,
  postgres: POSTGRES,
  store: { unit: 'store', disk: '/data' },
  ...{ 'worker-1': WORKER, 'worker-2': WORKER, 'worker-3': WORKER },
};

export interface DeploymentOptions {
  /** Absolute. */
  readonly dir: string;
  readonly network: LabNetwork;
  /** Ports of Redis servers on one machine more; each is a subject, `cache-6379`. */
  readonly caches: readonly number[];
}

export interface Deployment {
  /** `host:port` of Temporal. */
  readonly address: string;
  /** What people were told, in its order. */
  told(): readonly Notification[];
  /** Without a word to anybody; systemd starts it again. */
  kill(part: Part): Promise<void>;
  /** From all other machines, while all runs on. */
  cut(part: Part): Promise<void>;
  join(part: Part): Promise<void>;
  /** Takes all the space that its disk has. */
  fill(part: Part): Promise<void>;
  makeRoom(part: Part): Promise<void>;
  /** A shell as root; returns what it prints. */
  on(machine: Part | 'caches', script: string): Promise<string>;
  end(): Promise<void>;
}

/**
 * What `docker compose up` starts where containers run, as units on machines of their own: the workers and the store by the words of
 * deploy/workers/compose.yaml, and Temporal as `temporalPlans` has it.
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
  // By the names of the services in the file for containers.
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
    // Its own last words are about control groups of version 1.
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

/** By this key workers reach the machine of the caches. */
const KEY = '/etc/medic/id_ed25519';

/** As docs/workers.md has it: the unit of deploy/, with `worker` in place of `up`. */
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
  /** Address of the machine of the caches. */
  readonly host: string;
  readonly caches: readonly number[];
  readonly hook: { readonly host: string; readonly port: number };
}

const medicYaml = ({ host, caches, hook }: Cared) => ({
  version: 1,
  notify: [{ name: 'people', type: 'webhook', url: `http://${hook.host}:${hook.port}`, secret: { env: HOOK_SECRET } }],
  subjects: caches.map((port) => ({
    ...{ name: `cache-${port}`, type: 'redis', environment: 'practice' },
    ...{ autonomy: 'playbooks', policy: '/opt/medic/policies/lab.yaml' },
    redis: { endpoints: [`redis://${host}:${port}`] },
    hosts: [
      {
        ...{ name: 'caches', address: host, transport: 'ssh', ssh: { identity: KEY } },
        ...{ services: [`redis-server@${port}`], sudo: true },
      },
    ],
  })),
});

/** Each start of a server takes a while and leaves a line in `/var/lib/starts`. */
const CACHE = `[Service]
ExecStartPre=/bin/sh -c 'echo %i >> /var/lib/starts; sleep 4'
ExecStart=/opt/redis/bin/redis-server --port %i --bind 0.0.0.0 --protected-mode no --save ""
[Install]
WantedBy=multi-user.target
`;

async function cachesPlan(caches: readonly number[]): Promise<Plan> {
  // One that Debian installed here needs libraries that the machine lacks.
  const { server } = await redisProgram({ env: { ...process.env, PATH: '' } });
  return {
    sees: [{ here: dirname(dirname(server)), there: '/opt/redis' }],
    files: caches.flatMap((port) => unitFiles(`redis-server@${port}`, CACHE)),
  };
}
