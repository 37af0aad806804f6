import type { LabKind } from './kind.js';
import type { NodeRole } from './report.js';
import { type NodeScripts, startLine } from './start-line.js';
import { DEFAULT_SHAPE, type LabShape, planNodes } from './topology.js';

/** Lab type for the PD and TiKV simulators, each of which is a Node.js process. */
export const tikvKind = (scripts: NodeScripts): LabKind<LabShape, NodeRole> => ({
  subject: 'tikv',
  usualShape: DEFAULT_SHAPE,
  plan: planNodes,
  command: (node, { nodes, profile, shape }) => [
    process.execPath,
    ...startLine({ node, nodes, scripts, profile, shape }),
  ],
});
