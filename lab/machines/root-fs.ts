import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, renameSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { removeTree } from './mounts.js';
import { runSystemCommand } from './system.js';

/**
 * Name of the cached root file system. Change it whenever the file system's contents change, because each machine's
 * overlay is tied to one exact root file system.
 */
const ROOT_FS_NAME = 'debian-bookworm-4';

/**
 * Packages added to minimal Debian: the software found on a typical cluster host, the tools that Medic and Ansible use,
 * and the libraries that Node.js needs.
 */
const PACKAGES = [
  ...['systemd', 'systemd-sysv', 'dbus', 'openssh-server', 'sudo', 'tcsh', 'zsh'],
  ...['iproute2', 'iptables', 'nftables', 'procps', 'curl', 'python3', 'libstdc++6', 'libatomic1'],
];

/**
 * Script that performs one-time setup and masks units that would wait for a network or a console that the machines
 * lack.
 */
const SETUP_SCRIPT = `set -e
for user in tidb medic; do useradd --create-home --shell /bin/bash $user; done
usermod --append --groups systemd-journal medic
echo 'medic ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/medic
chmod 440 /etc/sudoers.d/medic
rm -f /etc/ssh/ssh_host_* /var/cache/apt/archives/*.deb
: > /etc/machine-id
systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer e2scrub_reap.service \
  systemd-logind.service systemd-timesyncd.service console-getty.service getty.target
systemctl enable systemd-networkd.service ssh.service`;

/**
 * Returns the read-only root file system shared by all machines. The first call builds it, which takes several minutes,
 * and stores it in the user's cache. `MEDIC_DEBIAN_MIRROR` selects the Debian mirror.
 *
 * @param onProgress - Receives a message when a build starts.
 */
export const ensureRootFs = (onProgress: (what: string) => void): Promise<string> =>
  provideCached(ROOT_FS_NAME, { create: buildRootFs, onProgress });

/**
 * Returns a cached copy of the shared root file system with more Debian packages installed. The packages' services are
 * not started during the installation, and are disabled afterwards unless `startsAtBoot` is set.
 */
export async function ensureRootFsWith(
  packages: readonly string[],
  onProgress: (what: string) => void,
  { startsAtBoot = false } = {},
): Promise<string> {
  const base = await ensureRootFs(onProgress);
  const script = buildInstallScript(packages, startsAtBoot);
  const create = async (root: string) => {
    await runSystemCommand('cp', ['-a', base, root]);
    for (const file of ['/etc/resolv.conf', '/etc/hosts'])
      await runSystemCommand('cp', ['-L', '--remove-destination', file, join(root, file)]);
    // Install in new PID and mount namespaces. When the script exits, any process that a package left behind is killed
    // and the /proc mount is removed.
    await runSystemCommand('unshare', [
      '--pid',
      '--fork',
      `--mount-proc=${join(root, 'proc')}`,
      'chroot',
      root,
      '/bin/sh',
      '-c',
      script,
    ]);
  };
  return provideCached(`${ROOT_FS_NAME}-${createHash('sha256').update(script).digest('hex').slice(0, 8)}`, {
    create,
    onProgress,
  });
}

const buildInstallScript = (packages: readonly string[], startsAtBoot: boolean): string => `set -e
export DEBIAN_FRONTEND=noninteractive
printf '#!/bin/sh\\nexit 101\\n' > /usr/sbin/policy-rc.d
chmod 755 /usr/sbin/policy-rc.d
enabled=/etc/systemd/system/multi-user.target.wants
cp -a $enabled /tmp/enabled
apt-get -o Acquire::Retries=3 -o Acquire::Languages=none update
apt-get -o Acquire::Retries=3 -o Dpkg::Options::=--force-unsafe-io install -y --no-install-recommends ${packages.join(' ')}
apt-get clean
rm -r /usr/sbin/policy-rc.d ${startsAtBoot ? '/tmp/enabled' : '$enabled\nmv /tmp/enabled $enabled'}`;

interface RootFsRecipe {
  readonly create: (root: string) => Promise<void>;
  readonly onProgress: (what: string) => void;
}

async function provideCached(name: string, { create, onProgress }: RootFsRecipe): Promise<string> {
  const cache = getCacheDir();
  const place = join(cache, name);
  mkdirSync(cache, { recursive: true, mode: 0o755 });
  await removeAbandonedBuilds(cache);
  if (existsSync(place)) return place;
  onProgress(`building the Debian image for the lab machines in ${place}; this happens once and takes a few minutes`);
  const draft = `${place}.${process.pid}`;
  try {
    await create(draft);
    if (!existsSync(place)) renameSync(draft, place);
  } finally {
    await removeTree(draft);
  }
  return place;
}

/** Checks whether the root file system has already been built. */
export const hasRootFs = (): boolean => existsSync(join(getCacheDir(), ROOT_FS_NAME));

async function buildRootFs(root: string): Promise<void> {
  const mirror = process.env.MEDIC_DEBIAN_MIRROR;
  const args = ['--variant=minbase', `--include=${PACKAGES.join()}`, 'bookworm', root, ...(mirror ? [mirror] : [])];
  await runSystemCommand('debootstrap', args).catch((error: unknown) => {
    const words = error instanceof MedicError ? error.message : String(error);
    throw new MedicError('MEDIC_LAB_FAILED', words, 'Set MEDIC_DEBIAN_MIRROR to a reachable Debian mirror.');
  });
  await runSystemCommand('chroot', [root, '/bin/sh', '-c', SETUP_SCRIPT]);
}

/** Removes partial builds left by killed processes. Each build directory is named after its builder's PID. */
async function removeAbandonedBuilds(cache: string): Promise<void> {
  for (const name of readdirSync(cache)) {
    const [, pid] = /\.(\d+)$/.exec(name) ?? [];
    if (pid && !existsSync(`/proc/${pid}`)) await removeTree(join(cache, name));
  }
}

function getCacheDir({ XDG_CACHE_HOME = '', HOME = '/root' }: NodeJS.ProcessEnv = process.env): string {
  return join(isAbsolute(XDG_CACHE_HOME) ? XDG_CACHE_HOME : join(HOME, '.cache'), 'medic', 'machines');
}
