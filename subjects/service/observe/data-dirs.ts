import { runAndCollect } from '../../../src/host/collect.js';
import type { Host } from '../../../src/host/host.js';
import { formatPath } from '../commands.js';
import type { NodeLayout, ServiceNode } from '../state.js';

/** Finds a node's data directories that are certainly missing or empty, and those that Medic could not list. */
export async function inspectDataDirs(
  { dataDirs, service }: NodeLayout,
  host: Host,
  { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal?: AbortSignal },
): Promise<Pick<ServiceNode, 'emptyDataDirs' | 'unlistedDataDirs'>> {
  const commands = dataDirs.map((directory, index) => {
    const list = `ls -A ${formatPath(directory)}`;
    const asRoot = service?.sudo
      ? `; case $found in *'Permission denied') found=$(sudo -n ${list} 2>&1 | head -n 1);; esac`
      : '';
    return `found=$(${list} 2>&1 | head -n 1)${asRoot}; case $found in ''|*'No such file or directory') echo "empty ${index}";; 'ls: '*|'sudo: '*|'Sorry, '*) ;; *) echo "full ${index}";; esac`;
  });
  const command = `export LC_ALL=C; ${commands.join('; ')}`;
  const { output } = await runAndCollect(host, { command, timeoutMs, maxBytes: 4_096 }, signal);
  const lines = output.split('\n');
  const is = (result: string, index: number) => lines.includes(`${result} ${index}`);
  return {
    emptyDataDirs: dataDirs.filter((_, index) => is('empty', index)),
    unlistedDataDirs: dataDirs.filter((_, index) => !is('empty', index) && !is('full', index)),
  };
}
