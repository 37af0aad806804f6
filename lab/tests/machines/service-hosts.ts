import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { getSharingSshConfigPath } from '../../machines/access.js';
import type { MachinePlan } from '../../machines/machine.js';
import { runInMachine } from '../../machines/machine-exec.js';
import { startMachines } from '../../machines/machines.js';
import { planNetwork } from '../../machines/network.js';
import { resolveRedisProgram } from '../../redis/program.js';

/** Three machines with Debian's etcd on all of them, and PostgreSQL, nginx and Redis on the first two. */
export interface ServiceHosts {
  /** The machines' addresses are this prefix followed by `.11`, `.12` and `.13`. */
  readonly prefix: string;
  /** A `PATH` with an `ssh` command that reads the lab's SSH configuration in place of the user's own. */
  readonly path: string;
  /** Runs a script as root on machine 1, 2 or 3. */
  run(machine: number, script: string): Promise<string>;
  stop(): Promise<void>;
}

export const SERVICE_PACKAGES = ['etcd-server', 'etcd-client', 'postgresql', 'nginx', 'patroni', 'python3-etcd'];

const MACHINES = [1, 2, 3];

/** etcd's storage quota, set low enough for a test to reach it. */
const ETCD_QUOTA_BYTES = 4 * 1024 * 1024;

export async function startServiceHosts(dir: string): Promise<ServiceHosts> {
  // A Redis from a Debian package would need libraries that the machines lack, so PATH is not searched.
  const { server } = await resolveRedisProgram({ env: { ...process.env, PATH: '' } });
  const hosts = await startEtcdHosts(dir, [], (prefix, machine) => ({
    mounts: [{ source: dirname(dirname(server)), target: '/opt/redis' }],
    files: [{ path: '/etc/systemd/system/redis-server.service', text: buildRedisUnit(prefix, machine) }],
  }));
  const { prefix, run, stop } = hosts;
  try {
    await run(1, buildPrimaryScript(prefix));
    await run(2, buildReplicaScript(prefix));
    await Promise.all([1, 2].map((machine) => run(machine, 'systemctl enable --now nginx redis-server')));
    return hosts;
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Starts the three machines with only etcd running. */
export async function startEtcdHosts(
  dir: string,
  sudoers: readonly string[],
  getExtras: (prefix: string, machine: number) => Pick<MachinePlan, 'mounts' | 'files'>,
): Promise<ServiceHosts> {
  const network = planNetwork(dir);
  const { prefix } = network;
  const stop = await startMachines({
    dir,
    network,
    packages: SERVICE_PACKAGES,
    machines: MACHINES.map((machine) => {
      const { mounts, files = [] } = getExtras(prefix, machine);
      return {
        name: `m${machine}`,
        address: `${prefix}.1${machine}`,
        mounts,
        files: [
          ...files,
          { path: '/etc/default/etcd', text: buildEtcdSettings(prefix, machine) },
          { path: '/etc/sudoers.d/medic', text: `${sudoers.join('\n')}\n`, mode: 0o440 },
        ],
      };
    }),
    onProgress: (message) => process.stderr.write(`${message}\n`),
  });
  const run = (machine: number, script: string) => runInMachine(dir, `m${machine}`, ['bash', '-ec', `cd /; ${script}`]);
  try {
    await Promise.all(MACHINES.map((machine) => run(machine, 'usermod -aG adm medic; systemctl enable --now etcd')));
    return { prefix, path: `${writeSshWrapper(dir)}:${process.env.PATH}`, run, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/**
 * Builds the etcd settings for one machine. The election timeout is longer than the default, so that a heavily loaded
 * machine does not trigger elections.
 */
const buildEtcdSettings = (prefix: string, machine: number): string => `ETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380
ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://${prefix}.1${machine}:2380
ETCD_ADVERTISE_CLIENT_URLS=http://${prefix}.1${machine}:2379
ETCD_INITIAL_CLUSTER=${MACHINES.map((one) => `m${one}=http://${prefix}.1${one}:2380`).join()}
ETCD_QUOTA_BACKEND_BYTES=${ETCD_QUOTA_BYTES}
ETCD_HEARTBEAT_INTERVAL=250
ETCD_ELECTION_TIMEOUT=2500
`;

/** Machine 1 is the primary. The short timeout makes a replica notice a blocked link within seconds. */
const buildRedisUnit = (prefix: string, machine: number): string => `[Service]
StateDirectory=redis
ExecStart=/opt/redis/bin/redis-server --dir /var/lib/redis --protected-mode no --repl-ping-replica-period 1 --repl-timeout 15 \\
  --repl-diskless-sync-delay 0 ${machine === 1 ? '' : `--replicaof ${prefix}.11 6379`}
[Install]
WantedBy=multi-user.target
`;

const START_POSTGRESQL = `echo "listen_addresses = '*'" > /etc/postgresql/15/main/conf.d/listen.conf
systemctl enable --now postgresql@15-main`;

const buildPrimaryScript = (prefix: string): string => `
echo 'host replication postgres ${prefix}.12/32 trust' >> /etc/postgresql/15/main/pg_hba.conf
${START_POSTGRESQL}`;

const buildReplicaScript = (prefix: string): string => `rm -r /var/lib/postgresql/15/main
runuser -u postgres -- pg_basebackup -h ${prefix}.11 -D /var/lib/postgresql/15/main -R --checkpoint=fast --no-sync
${START_POSTGRESQL}`;

function writeSshWrapper(dir: string): string {
  const folder = join(dir, 'bin');
  const ssh = execFileSync('sh', ['-c', 'command -v ssh'], { encoding: 'utf8' }).trim();
  mkdirSync(folder);
  writeFileSync(join(folder, 'ssh'), `#!/bin/sh\nexec ${ssh} -F '${getSharingSshConfigPath(dir)}' "$@"\n`, {
    mode: 0o755,
  });
  return folder;
}
