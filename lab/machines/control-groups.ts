import { existsSync, readdirSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * The cgroup hierarchies in which systemd tracks processes. This is either a v2 hierarchy, or a v1 hierarchy with an
 * optional v2 one beside it.
 */
const SYSTEMD_HIERARCHIES = ['/sys/fs/cgroup/systemd', '/sys/fs/cgroup/unified', '/sys/fs/cgroup'].filter((tree) =>
  existsSync(join(tree, 'cgroup.procs')),
);

const PREFIX = 'medic-';

/**
 * Checks whether the machine that hosts the lab runs systemd. If so, systemd automatically gives each lab machine its
 * own cgroup scope.
 */
const isBootedBySystemd = (): boolean => existsSync('/run/systemd/system');

/**
 * Returns the command line that starts a machine in its own cgroup. In a shared cgroup, two machines' systemd instances
 * would claim each other's units.
 */
export function wrapInOwnCgroup(name: string, command: readonly [string, ...string[]]): readonly [string, ...string[]] {
  if (isBootedBySystemd()) return command;
  const enter = SYSTEMD_HIERARCHIES.map((tree) => join(tree, PREFIX + name)).map(
    (group) => `mkdir -p ${group} && echo $$ > ${group}/cgroup.procs`,
  );
  return ['/bin/sh', '-c', [...enter, 'exec "$0" "$@"'].join('\n'), ...command, '--keep-unit'];
}

/** The cgroup hierarchies in which a lab machine may have been given a CPU limit. */
const CPU_HIERARCHIES = ['/sys/fs/cgroup/cpu'].filter((tree) => existsSync(join(tree, 'cgroup.procs')));

/** Removes a lab's cgroups. The caller must already have stopped or killed the processes in them. */
export async function removeLabCgroups(tag: string): Promise<void> {
  for (const tree of [...SYSTEMD_HIERARCHIES, ...CPU_HIERARCHIES])
    for (const name of readdirSync(tree)) if (name.startsWith(`${PREFIX}${tag}-`)) await removeCgroup(join(tree, name));
}

/** Removes a cgroup and its children. The control files inside cannot be deleted and do not need to be. */
async function removeCgroup(group: string): Promise<void> {
  try {
    for (const entry of readdirSync(group, { withFileTypes: true }))
      if (entry.isDirectory()) await removeCgroup(join(group, entry.name));
    await removeOnceEmpty(group);
  } catch (error) {
    // The lab's own process may be removing the same cgroups as it exits.
    if (!['ENOENT', 'ENODEV'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}

const REMOVAL_TIMEOUT_MS = 10_000;

/** Removes a cgroup, retrying while it is busy, because a killed process stays in its cgroup for a moment. */
async function removeOnceEmpty(group: string): Promise<void> {
  for (const until = performance.now() + REMOVAL_TIMEOUT_MS; ; ) {
    try {
      return rmdirSync(group);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EBUSY' || performance.now() > until) throw error;
    }
    await sleep(20);
  }
}
