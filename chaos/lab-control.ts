import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { HostControl } from '../src/host/host.js';

/** Limits structured changes, such as file edits, to the nodes' configuration, log and data folders. */
export function getLabControl(dir: string): HostControl {
  const roots = [...new Set([dir, realpathSync(dir)])];
  const listFolders = (...names: readonly string[]) => roots.flatMap((root) => names.map((name) => join(root, name)));
  return {
    sudo: false,
    manager: 'labctl',
    confinedTo: listFolders('conf', 'logs', 'data'),
    dataDirs: listFolders('data'),
  };
}
