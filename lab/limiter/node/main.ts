import { statSync } from 'node:fs';
import { createServer } from 'node:http';
import { parseArgs } from 'node:util';
import { exitWithLabd } from '../exit-with-labd.js';
import { diffLimits } from '../limits.js';
import { getLiveConfigPath, type LiveConfig, readLiveConfig } from '../live-config.js';
import { createRecentCounters } from '../recent-counters.js';
import { createRefusalCache } from './cache.js';
import { createDecider } from './decider.js';
import { connectStore } from './redis.js';
import { createApi } from './server.js';
import { LIMITER_COUNTERS } from './status.js';

const POLL_INTERVAL_MS = 250;

/** Returns a getter for the live configuration, which is reloaded whenever the file changes. */
function watchLiveConfig(dir: string, { onChange }: { readonly onChange: () => void }): () => LiveConfig {
  const stamp = () => statSync(getLiveConfigPath(dir)).mtimeMs;
  let live = readLiveConfig(dir);
  let seen = stamp();
  setInterval(() => {
    const present = stamp();
    if (present === seen) return;
    seen = present;
    live = readLiveConfig(dir);
    onChange();
  }, POLL_INTERVAL_MS);
  return () => live;
}

/**
 * Runs a rate limiter node.
 *
 *     main.js --name limiter-0 --listen PORT --lab DIR --sentinels PORT,PORT --links PORT=PORT,PORT=PORT
 *
 * `--clock-offset-ms N` skews the node's clock by N milliseconds.
 */
const { values } = parseArgs({
  options: {
    name: { type: 'string', default: '' },
    listen: { type: 'string', default: '' },
    lab: { type: 'string', default: '' },
    sentinels: { type: 'string', default: '' },
    links: { type: 'string', default: '' },
    'clock-offset-ms': { type: 'string', default: '0' },
  },
});

const CACHE_CAPACITY = 64;

exitWithLabd();
const now = () => performance.now();
const cache = createRefusalCache({ capacity: CACHE_CAPACITY, now });
const getLiveConfig = watchLiveConfig(values.lab, { onChange: cache.clear });
const counts = createRecentCounters(LIMITER_COUNTERS, now);
const offsetMs = Number(values['clock-offset-ms']);
const clock = () => Date.now() + offsetMs;
const pairs = values.links.split(',').map((pair) => pair.split('=').map(Number) as [number, number]);
const store = connectStore({ sentinels: values.sentinels.split(',').map(Number), links: new Map(pairs) });
const decide = createDecider({ getLiveConfig, store, cache, counts, clock });
const status = () => ({
  name: values.name,
  revision: getLiveConfig().revision,
  clock: clock(),
  lately: counts.sums(),
  changedLimits: diffLimits(getLiveConfig().deployed, getLiveConfig().limits),
  cache: { entries: cache.size(), capacity: CACHE_CAPACITY },
});
createServer(createApi({ decide, status, clearCache: cache.clear })).listen(Number(values.listen), '127.0.0.1');
process.stdout.write(`${new Date().toISOString()} ${values.name} is running revision ${getLiveConfig().revision}\n`);
