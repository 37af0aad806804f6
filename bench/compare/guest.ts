import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { getSshConfigPath, USER } from '../../lab/machines/access.js';
import { runInMachine } from '../../lab/machines/machine-exec.js';
import { startMachines } from '../../lab/machines/machines.js';
import { planNetwork } from '../../lab/machines/network.js';
import { findInitPid } from '../../lab/machines/processes.js';
import { type Checkouts, type Figures, mapPair, pairFigures } from './figures.js';

const WARM_UP_MS = 75_000;
/** One period of the slowest routine work: each node's snapshot, and the renewal of the SSH connection. */
const WINDOW_MS = 5 * 60_000;

/** The same as in the lab's tests, so that their cached image is used. */
const PACKAGES = ['etcd-server', 'etcd-client', 'postgresql', 'nginx', 'patroni', 'python3-etcd'];
const APP_PORTS = [8001, 8002, 8003];
const APPS = APP_PORTS.map((port) => ({ type: 'service', unit: `app${port}`, port }));

/** The same five programs, declared by unit and port, or with the packs that also query nginx and PostgreSQL. */
const SETUPS = {
  units: [
    ...APPS,
    { type: 'service', use: 'none', unit: 'nginx', port: 80 },
    { type: 'service', use: 'none', unit: 'postgresql@15-main', port: 5432 },
  ],
  packs: [...APPS, { use: 'nginx' }, { use: 'postgresql' }],
};
const SIDES = { current: 'current', baseline: 'baseline' } as const;
const CONTROL = 'control';
const HOSTS = [CONTROL, ...Object.keys(SIDES).flatMap((side) => Object.keys(SETUPS).map((one) => `${one}-${side}`))];

const START_SERVICES = `cd /
for port in ${APP_PORTS.join(' ')}; do
  printf '%s\n' [Service] User=www-data StateDirectory=app$port WorkingDirectory=/var/lib/app$port \
    "ExecStart=/usr/bin/python3 -m http.server $port" > /etc/systemd/system/app$port.service
done
echo "listen_addresses = '*'" > /etc/postgresql/15/main/conf.d/listen.conf
systemctl daemon-reload
systemctl start ${SETUPS.units.map(({ unit }) => unit).join(' ')}`;

/**
 * Measures the journal lines and CPU time that each checkout causes on an idle host with five services. Identical hosts
 * run side by side, and the figures of one that nobody monitors are subtracted.
 */
export async function measureGuest(checkouts: Checkouts): Promise<Figures> {
  const dir = mkdtempSync(join(tmpdir(), 'medic-guest-'));
  const network = planNetwork(dir);
  const getAddress = (name: string) => `${network.prefix}.${11 + HOSTS.indexOf(name)}`;
  const machines = HOSTS.map((name) => ({ name, address: getAddress(name) }));
  const stopMachines = await startMachines({ dir, network, machines, packages: PACKAGES, onProgress: console.error });
  try {
    const configs = mapPair(SIDES, (side) => writeConfig(dir, side, getAddress));
    const flags = ['--config', configs.current, '--host', 'packs-current', '--user', USER];
    const access = await execa(join(checkouts.current, 'medic'), ['access', 'repair', ...flags]);
    const setUp = ['bash', '-ec', `${START_SERVICES}\n${access.stdout}`, 'bash', 'packs-current'];
    for (const name of HOSTS) await runInMachine(dir, name, setUp);
    const medics = Object.values(SIDES).map((side) => startMedic(checkouts[side], configs[side], join(dir, side)));
    try {
      await sleep(WARM_UP_MS);
      const figures = await measureWindow(dir);
      for (const medic of medics) await medic.requireIdle();
      return figures;
    } finally {
      await Promise.all(medics.map(({ stop }) => stop()));
    }
  } finally {
    await stopMachines();
    rmSync(dir, { recursive: true, force: true });
  }
}

function writeConfig(dir: string, side: string, getAddress: (host: string) => string): string {
  const [file, config] = [join(dir, `${side}.yaml`), join(dir, 'ssh', 'defaults')];
  // A real host has OpenSSH's default key exchange, not the lab's cheaper one.
  writeFileSync(config, readFileSync(getSshConfigPath(dir), 'utf8').replace(/.*KexAlgorithms.*/, ''));
  const subjects = Object.entries(SETUPS).flatMap(([setup, services]) => {
    const name = `${setup}-${side}`;
    const hosts = [{ name, address: getAddress(name), transport: 'ssh', sudo: true, ssh: { config } }];
    return services.map((service, at) => ({ name: `${setup}-${at}`, environment: 'staging', hosts, ...service }));
  });
  writeFileSync(file, JSON.stringify({ version: 1, subjects }));
  return file;
}

function startMedic(checkout: string, config: string, home: string) {
  const medic = join(checkout, 'medic');
  const up = execa(medic, ['up', '--config', config, '--home', home, '--reasoner', 'rules'], {
    stdio: ['ignore', 'ignore', 'inherit'],
    reject: false,
    forceKillAfterDelay: false,
  });
  return {
    async requireIdle() {
      const { stdout } = await execa(medic, ['tickets', '--all', '--json', '--home', home], { reject: false });
      if (up.exitCode !== null || JSON.parse(stdout).value?.length !== 0)
        throw new Error(`${medic} stopped or opened a ticket, so its hosts were not idle: ${stdout}`);
    },
    async stop() {
      up.kill();
      await up;
    },
  };
}

async function measureWindow(dir: string): Promise<Figures> {
  const readAll = async () =>
    new Map(await Promise.all(HOSTS.map(async (name) => [name, await readCost(dir, name)] as const)));
  const before = await readAll();
  await sleep(WINDOW_MS);
  const after = await readAll();
  const subtract = (side: string) =>
    (['JournalLines', 'CpuMs'] as const).flatMap((cost) => {
      const getUsed = (name: string) => Number(after.get(name)?.[cost]) - Number(before.get(name)?.[cost]);
      return Object.keys(SETUPS).map((setup) => [setup + cost, getUsed(`${setup}-${side}`) - getUsed(CONTROL)]);
    });
  return pairFigures(
    mapPair(SIDES, (side) => Object.fromEntries(subtract(side))),
    Math.round,
  );
}

/** A machine's control group counts all its processes, including sshd, systemd and those that have ended. */
async function readCost(dir: string, name: string) {
  const root = existsSync('/sys/fs/cgroup/unified') ? '/sys/fs/cgroup/unified' : '/sys/fs/cgroup';
  const groups = readFileSync(`/proc/${findInitPid(dir, name)}/cgroup`, 'utf8');
  const [, group = ''] = /^0::(.+?)(\/init\.scope)?$/m.exec(groups) ?? [];
  const [, usec] = /^usage_usec (\d+)/.exec(readFileSync(join(root, group, 'cpu.stat'), 'utf8')) ?? [];
  const lines = await runInMachine(dir, name, ['sh', '-c', 'journalctl -q | wc -l']);
  return { CpuMs: Number(usec) / 1_000, JournalLines: Number(lines) };
}
