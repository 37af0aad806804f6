import { runAndCollect } from '../../../src/host/collect.js';
import type { Host } from '../../../src/host/host.js';
import { formatPath } from '../commands.js';
import type { NodeLayout } from '../state.js';

/** Lists a node's data directories that are certainly missing or empty. A directory that Medic cannot list is not reported. */
export async function findEmptyDataDirs(
  { dataDirs, service }: NodeLayout,
  host: Host,
  { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal?: AbortSignal },
): Promise<readonly string[]> {
  const commands = dataDirs.map((directory, index) => {
    const list = `ls -A ${formatPath(directory)}`;
    const asRoot = service?.sudo
      ? `; case $found in *'Permission denied') found=$(sudo -n ${list} 2>&1 | head -n 1);; esac`
      : '';
    return `found=$(${list} 2>&1 | head -n 1)${asRoot}; case $found in ''|*'No such file or directory') echo "empty ${index}";; esac`;
  });
  const command = `export LC_ALL=C; ${commands.join('; ')}`;
  const { output } = await runAndCollect(host, { command, timeoutMs, maxBytes: 4_096 }, signal);
  return dataDirs.filter((_, index) => output.split('\n').includes(`empty ${index}`));
}
