import { parseArgs } from 'node:util';
import { resolveNamedPrograms } from '../lab/machines/programs.js';
import { runSoak } from './soak-real/run.js';
import { RealCluster } from './soak-real/tikv.js';

/*
 * Checks that a healthy TiKV cluster opens no ticket. Medic monitors three real PD members and three real stores under a
 * light load, through a scale-out and a rolling restart.
 *
 *     node dist/bench/tikv-soak.js --pd-server FILE --tikv-server FILE [--minutes 60] [--first-port 9720]
 *
 * Uses 8 consecutive ports starting at `--first-port`, on addresses in 127.0.0.0/8. Exits with 1 if a ticket opens.
 */

const { values } = parseArgs({
  options: {
    'pd-server': { type: 'string' },
    'tikv-server': { type: 'string' },
    minutes: { type: 'string', default: '60' },
    'first-port': { type: 'string', default: '9720' },
  },
});
const { pdServer, tikvServer } = resolveNamedPrograms({
  pdServer: values['pd-server'],
  tikvServer: values['tikv-server'],
});
if (!pdServer || !tikvServer) throw new Error('Pass both --pd-server and --tikv-server.');
const firstPort = Number(values['first-port']);
await runSoak({
  bench: 'tikv-soak',
  minutes: Number(values.minutes),
  medicPort: firstPort + 5,
  createTarget: (folder) => new RealCluster({ pdServer, tikvServer, folder, firstPort }),
});
