import { READ_AS_ROOT } from '../../../src/host/own-traces.js';
import { parseAddress } from '../../../src/subject/address.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import { assignVariables, buildShellScript } from '../../../src/util/shell-file.js';

/** A node, and the places that an earlier read found. */
export interface ScriptNode {
  readonly node: NodeDescription;
  readonly dirs: readonly string[];
  readonly mounts: readonly string[];
  /** Whether to search for the node's directories and open files again. */
  readonly searches: boolean;
  /** The `run` of the previous read. */
  readonly run: string;
}

/** Lists the inputs of scripts/find-process.sh. */
const listProcessInputs = ({ runner, sudo, addresses }: NodeDescription) => ({
  runner: runner.kind,
  name: runner.kind === 'unknown' ? '' : runner.name,
  is_user_unit: runner.kind === 'systemd' && runner.isUserUnit,
  engine: runner.kind === 'container' ? runner.engine : '',
  side: runner.kind === 'container' && runner.isHost ? 'Destination' : 'Source',
  use_sudo: sudo,
  port: parseAddress(addresses[0] ?? '').port,
});

/** Builds the script that measures the disks, memory and open files of the nodes in `calls`. */
export function buildResourceScript(calls: string): string {
  const inputs = { read_as_root: READ_AS_ROOT.split(' ') };
  return `visit_nodes() {\n${calls}\n}\n${buildShellScript('subjects/shared/basics/scripts/resources.sh', inputs)}`;
}

/** Builds the calls for `buildResourceScript`. Their output has a section for each node, which ends with the line `end`. */
export function buildResourceCalls(nodes: readonly ScriptNode[]): string {
  const calls = nodes.map(({ node, dirs, mounts, searches, run }) => {
    const { dataDirs = [], logFiles = [] } = node;
    const known = [...dataDirs, ...logFiles.map((file) => file.replace(/(?<=.)\/[^/]*$/, '')), ...dirs];
    return `${assignVariables({ ...listProcessInputs(node), run, searches, mounts, dirs: known })}\n$visit; echo end`;
  });
  return calls.join('\n');
}

/** Builds a command that succeeds if a node's command line or configuration files name a certificate. It prints nothing. */
export const buildCertificateSearch = (node: NodeDescription): string =>
  buildShellScript('subjects/shared/basics/scripts/certificate-search.sh', {
    ...listProcessInputs(node),
    files: node.configFiles ?? [],
  });
