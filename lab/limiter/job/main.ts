import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createSentinel } from '@redis/client';
import { LOOPBACK } from '../../labd/topology.js';
import { exitWithLabd } from '../exit-with-labd.js';
import { PRIMARY_NAME } from '../topology.js';

/**
 * Simulates an unrelated reporting job on the limiter's Redis. Its counting script blocks all other clients while it
 * runs.
 *
 *     main.js --sentinels PORT,PORT
 */
const { values } = parseArgs({ options: { sentinels: { type: 'string', default: '' } } });

const REPORT_SCRIPT = `local sum = 0
for i = 1, tonumber(ARGV[1]) do sum = sum + i end
return sum`;

const REPORT_DURATION_MS = 400;
const PAUSE_MS = 30;
/** Maximum factor by which the job's row count can grow from one run of the script to the next. */
const MAX_GROWTH_FACTOR = 4;

exitWithLabd();
const redis = createSentinel({
  name: PRIMARY_NAME,
  RESP: 2,
  sentinelRootNodes: values.sentinels.split(',').map((port) => ({ host: LOOPBACK, port: Number(port) })),
});
redis.on('error', () => undefined);
await redis.connect();
// Scale the Lua script's workload (`rows`) so that each run blocks Redis for about the same time. The script cannot
// time itself, because Redis freezes its clock while a script runs.
for (let rows = 1_000_000; ; ) {
  const began = performance.now();
  const isDone = await redis.eval(REPORT_SCRIPT, { keys: [], arguments: [String(Math.round(rows))] }).then(
    () => true,
    () => false,
  );
  if (isDone) rows *= Math.min(MAX_GROWTH_FACTOR, REPORT_DURATION_MS / (performance.now() - began));
  await sleep(PAUSE_MS);
}
