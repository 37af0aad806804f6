import type { ProfileName } from '../../src/domain/profile.js';
import type { NodeRole } from './report.js';
import type { LabShape, NodePlan } from './topology.js';

/** The script that runs each node role. Tests substitute their own. */
export type NodeScripts = Readonly<Record<NodeRole, string>>;

/** Inputs for building a node's command line. */
export interface NodeArgumentsInput {
  readonly node: NodePlan;
  readonly nodes: readonly NodePlan[];
  readonly scripts: NodeScripts;
  readonly profile: ProfileName;
  readonly shape: Pick<LabShape, 'regions' | 'regionMib'>;
}

/**
 * Returns the Node.js arguments that start a node: engine flags, the script, and then PD-style or TiKV-style options.
 */
export function buildNodeArguments(input: NodeArgumentsInput): string[] {
  const options = input.node.role === 'pd' ? buildPdOptions(input) : buildStoreOptions(input);
  return [...V8_FLAGS, input.scripts[input.node.role], ...options];
}

/**
 * V8 flags that reduce memory and CPU usage so that seven nodes can share a laptop. All supported Node versions accept
 * them.
 *
 * A small young generation in the heap stops uncollected garbage from increasing memory usage. Little code runs often
 * enough to need the optimising compiler, so disabling it cuts an idle lab's CPU usage by a third in its first 30 s.
 * Skipping baseline compilation of code that runs only once cuts start-up work by 20%. `--liftoff-only` skips the
 * optimisation of the WebAssembly HTTP parser in `fetch`, which costs each process about 0.2 s of CPU time.
 */
export const V8_FLAGS = [
  '--max-semi-space-size=2',
  '--max-old-space-size=128',
  '--no-opt',
  '--sparkplug',
  '--liftoff-only',
];

function buildPdOptions({ node, nodes, profile }: NodeArgumentsInput): string[] {
  const group = nodes.filter(({ role }) => role === 'pd');
  return [
    ['--name', node.name],
    ['--data-dir', node.dataDir],
    ['--client-url', node.clientUrl ?? ''],
    ['--peer-url', node.peerUrl ?? ''],
    ['--initial-cluster', group.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',')],
    ['--initial-clients', group.map(({ name, clientUrl }) => `${name}=${clientUrl}`).join(',')],
    ['--profile', profile],
  ].flat();
}

function buildStoreOptions({ node, nodes, profile, shape }: NodeArgumentsInput): string[] {
  const stores = nodes.filter(({ role }) => role === 'store');
  return [
    ['--name', node.name],
    ['--data-dir', node.dataDir],
    ['--addr', node.address],
    ['--status-addr', node.statusAddress ?? ''],
    ['--pd', nodes.flatMap(({ clientUrl }) => clientUrl ?? []).join(',')],
    ['--profile', profile],
    ['--seed-stores', stores.map(({ name }) => name).join(',')],
    ['--seed-addrs', stores.map(({ address }) => address).join(',')],
    ['--regions', String(shape.regions)],
    ['--region-mib', String(shape.regionMib)],
  ].flat();
}
