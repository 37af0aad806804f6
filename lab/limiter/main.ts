import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { startLabd } from '../labd/labd.js';
import { runLabd } from '../labd/run.js';
import { resolveRedisProgram } from '../redis/program.js';
import { createLimiterLabKind } from './kind.js';

/** Daemon for a rate limiter lab: `main.js --dir LAB [--profile fast|real] [--detach]`. */
const { values } = parseArgs({
  options: {
    dir: { type: 'string', default: '' },
    profile: { type: 'string', default: 'fast' },
    detach: { type: 'boolean', default: false },
  },
});
const parentLink = values.detach ? 'none' : 'pipe';

await runLabd(() => ({
  parentLink,
  start: async () =>
    startLabd(createLimiterLabKind(await resolveRedisProgram()), {
      dir: resolve(values.dir),
      profile: values.profile === 'real' ? 'real' : 'fast',
      requestedShape: {},
      basePort: undefined,
      parentLink,
    }),
}));
