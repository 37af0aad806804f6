import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Creates a child of this process's cgroup in every hierarchy, so that the parent's limits still apply. Returns the new
 * cgroups' folders.
 */
export function createCgroups(name: string): string[] {
  const mounts = readLines('/proc/mounts').map((line) => line.split(' '));
  return readLines('/proc/self/cgroup').flatMap((line) => {
    const [, controllers = '', path = ''] = line.split(':');
    const [controller = ''] = controllers.split(',');
    const [, root] =
      mounts.find(([, , type, options = '']) =>
        controller === '' ? type === 'cgroup2' : type === 'cgroup' && options.split(',').includes(controller),
      ) ?? [];
    if (root === undefined) return [];
    const parent = join(root, path);
    mkdirSync(join(parent, name));
    // A new cpuset has no CPUs or memory nodes, and no process can join it until both are set.
    for (const file of controllers.includes('cpuset') ? ['cpuset.cpus', 'cpuset.mems'] : [])
      writeFileSync(join(parent, name, file), readFileSync(join(parent, file)));
    return [join(parent, name)];
  });
}

/** Thaws a cgroup and its descendants. A frozen process does not end, even after SIGKILL. */
export function thawCgroup(folder: string): void {
  for (const cgroup of listDeepestFirst(folder)) {
    if (existsSync(join(cgroup, 'freezer.state'))) writeFileSync(join(cgroup, 'freezer.state'), 'THAWED');
  }
}

/** Removes a cgroup and its descendants. Returns false while one still holds a process. */
export function removeCgroup(folder: string): boolean {
  try {
    for (const cgroup of listDeepestFirst(folder)) rmdirSync(cgroup);
    return true;
  } catch {
    return false;
  }
}

function listDeepestFirst(folder: string): string[] {
  if (!existsSync(folder)) return [];
  const children = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return [...children.flatMap(({ name }) => listDeepestFirst(join(folder, name))), folder];
}

const readLines = (path: string) => readFileSync(path, 'utf8').trim().split('\n');
