import { startLabd } from './labd.js';
import { parseLabdOptions } from './options.js';
import { runLabd } from './run.js';
import { tikvKind } from './tikv-kind.js';

/** labd entry point: `main.js --dir LAB [--profile fast|real] [--stores N] [--detach] ...`. See `LabdOptions`. */
await runLabd(() => {
  const options = parseLabdOptions(process.argv.slice(2));
  return { leash: options.leash, start: () => startLabd(tikvKind(options.scripts), options) };
});
