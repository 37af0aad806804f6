import { readdirSync, readFileSync } from 'node:fs';
import { until } from '../../../support/until.js';

/** Returns the live processes in the given process groups as `pid command`, read from /proc. Zombies are excluded. */
export function listGroupProcesses(groups: readonly number[]): string[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      const stat = readFileOrEmpty(`/proc/${pid}/stat`);
      const [state = '', , group = ''] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
      const isMember = state !== 'Z' && groups.includes(Number(group));
      return isMember ? [`${pid} ${readFileOrEmpty(`/proc/${pid}/cmdline`).replaceAll('\0', ' ').slice(0, 120)}`] : [];
    });
}

/** Waits until the process groups have no live members. */
export async function waitForGroupsToExit(groups: readonly number[]): Promise<void> {
  const seen = () => listGroupProcesses(groups);
  await until('the process groups are empty', () => (seen().length === 0 ? true : undefined), { seen });
}

function readFileOrEmpty(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
