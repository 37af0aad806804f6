import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { getSshConfigPath, USER } from '../../lab/machines/access.js';
import { runInMachine } from '../../lab/machines/machine-exec.js';
import { startMachines } from '../../lab/machines/machines.js';
import { planNetwork } from '../../lab/machines/network.js';
import { packageRoot } from '../../src/util/package-root.js';

/** The same as in the lab's tests, so that their cached image is used. */
const PACKAGES = ['etcd-server', 'etcd-client', 'postgresql', 'nginx', 'patroni', 'python3-etcd'];
const APP_PORTS = [8001, 8002, 8003];
export const APPS = APP_PORTS.map((port) => ({ type: 'service', unit: `app${port}`, port }));

/** The same five programs, declared by unit and port, or with the packs that also query nginx and PostgreSQL. */
export const SETUPS = {
  units: [
    ...APPS,
    { type: 'service', use: 'none', unit: 'nginx', port: 80 },
    { type: 'service', use: 'none', unit: 'postgresql@15-main', port: 5432 },
  ],
  packs: [...APPS, { use: 'nginx' }, { use: 'postgresql' }],
};

const START_SERVICES = `cd /
for port in ${APP_PORTS.join(' ')}; do
  printf '%s\n' [Service] User=www-data StateDirectory=app$port WorkingDirectory=/var/lib/app$port \
    "ExecStart=/usr/bin/python3 -m http.server $port" > /etc/systemd/system/app$port.service
done
echo "listen_addresses = '*'" > /etc/postgresql/15/main/conf.d/listen.conf
systemctl daemon-reload
systemctl start ${SETUPS.units.map(({ unit }) => unit).join(' ')}`;

export interface ServiceHosts {
  readonly dir: string;
  /** Returns the entries of medic.yaml for a host's five services, which are named `SETUP-0` to `SETUP-4`. */
  listServices(host: string, setup: keyof typeof SETUPS): readonly object[];
  /** Writes a medic.yaml, and returns its path. */
  writeConfig(name: string, settings: object): string;
}

/** Starts identical hosts, each with three small applications, nginx and PostgreSQL, and the access level `repair`. */
export async function withServiceHosts<T>(
  names: readonly [string, ...string[]],
  use: (hosts: ServiceHosts) => Promise<T>,
): Promise<T> {
  const dir = mkdtempSync(join(tmpdir(), 'medic-guest-'));
  const network = planNetwork(dir);
  const getAddress = (name: string) => `${network.prefix}.${11 + names.indexOf(name)}`;
  const config = join(dir, 'ssh', 'defaults');
  const serviceHosts: ServiceHosts = {
    dir,
    listServices(name, setup) {
      const hosts = [{ name, address: getAddress(name), transport: 'ssh', sudo: true, ssh: { config } }];
      return SETUPS[setup].map((service, at) => ({
        name: `${setup}-${at}`,
        environment: 'staging',
        hosts,
        ...service,
      }));
    },
    writeConfig(name, settings) {
      const file = join(dir, `${name}.yaml`);
      writeFileSync(file, JSON.stringify({ version: 1, ...settings }));
      return file;
    },
  };
  const machines = names.map((name) => ({ name, address: getAddress(name) }));
  const stopMachines = await startMachines({ dir, network, machines, packages: PACKAGES, onProgress: console.error });
  try {
    // A real host has OpenSSH's default key exchange, not the lab's cheaper one.
    writeFileSync(config, readFileSync(getSshConfigPath(dir), 'utf8').replace(/.*KexAlgorithms.*/, ''));
    const [first] = names;
    const file = serviceHosts.writeConfig('access', { subjects: serviceHosts.listServices(first, 'packs') });
    const flags = ['--config', file, '--host', first, '--user', USER];
    const access = await execa(join(packageRoot(), 'medic'), ['access', 'repair', ...flags]);
    for (const name of names)
      await runInMachine(dir, name, ['bash', '-ec', `${START_SERVICES}\n${access.stdout}`, 'bash', first]);
    return await use(serviceHosts);
  } finally {
    await stopMachines();
    rmSync(dir, { recursive: true, force: true });
  }
}
