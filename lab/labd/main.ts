import type { LabKind } from './kind.js';
import { startLabd } from './labd.js';
import { buildNodeArguments, type NodeScripts } from './node-arguments.js';
import { parseLabdOptions } from './options.js';
import type { NodeRole } from './report.js';
import { runLabd } from './run.js';
import { DEFAULT_SHAPE, type LabShape, planNodes } from './topology.js';

/** Lab type for the PD and TiKV simulators, each of which is a Node.js process. */
const createTikvLabKind = (scripts: NodeScripts): LabKind<LabShape, NodeRole> => ({
  subject: 'tikv',
  usualShape: DEFAULT_SHAPE,
  plan: planNodes,
  command: (node, { nodes, profile, shape }) => [
    process.execPath,
    ...buildNodeArguments({ node, nodes, scripts, profile, shape }),
  ],
});

/** labd entry point: `main.js --dir LAB [--profile fast|real] [--stores N] [--detach] ...`. See `LabdOptions`. */
await runLabd(() => {
  const options = parseLabdOptions(process.argv.slice(2));
  return { parentLink: options.parentLink, start: () => startLabd(createTikvLabKind(options.scripts), options) };
});
