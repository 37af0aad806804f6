import { execa } from 'execa';
import type { Lab } from '../../lab/labd/client.js';

const MARK = 'corrupted';

/** Runs a command for each of these files that exists in a node's data directory, and returns the output. */
async function forEachFile(lab: Lab, name: string, files: readonly string[], command: string): Promise<string> {
  if (files.length === 0) return '';
  const { dataDir } = await lab.inspect(name);
  const script = `for file in ${files.join(' ')}; do [ ! -f "$file" ] || ${command} "$file"; done`;
  if (lab.hosts) return lab.hosts.run(name, `cd ${dataDir} && ${script}`);
  return (await execa('bash', ['-c', script], { cwd: dataDir })).stdout;
}

/** Makes files unreadable for the node, in a way that `restoreFiles` reverses exactly. */
export const corruptFiles = (lab: Lab, node: string, files: readonly string[]): Promise<string> =>
  forEachFile(lab, node, files, `sed -i '1s/^/${MARK}/'`);

export const restoreFiles = (lab: Lab, node: string, files: readonly string[]): Promise<string> =>
  forEachFile(lab, node, files, `sed -i '1s/^${MARK}//'`);

export const hasCorruptFiles = async (lab: Lab, node: string, files: readonly string[]): Promise<boolean> =>
  (await forEachFile(lab, node, files, `sed -n '1{/^${MARK}/p}'`)).trim() !== '';
