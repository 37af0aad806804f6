import { connectAnyLab } from '../../../lab/connect.js';
import { regionKey } from '../../../lab/store/layout.js';
import { sendPdChange } from '../pd-api.js';

const TIMEOUT_MS = 120_000;

/**
 * Splits a healthy real cluster into regions, as in the simulator, and spreads them over all stores. A new cluster has
 * so few regions that PD does not balance their leaders. A store could then have no leaders, and a fault on it would
 * affect no client.
 */
export async function spreadRegions(dir: string, regions: number): Promise<void> {
  const lab = connectAnyLab(dir);
  const post = (path: string, body: object) =>
    sendPdChange(lab.topology(), { method: 'POST', path, body, timeoutMs: TIMEOUT_MS });
  await post('/regions/split', { split_keys: Array.from({ length: regions }, (_, at) => encodeKey(regionKey(at))) });
  // Wait for the cluster to be healthy first, because PD does not scatter (redistribute) a region while one of its
  // replicas is still catching up.
  await lab.waitHealthy({ deadlineMs: TIMEOUT_MS, leaders: 'anywhere' });
  await post('/regions/scatter', { start_key: '', end_key: '' });
}

/** Encodes a key of under 8 bytes in TiKV's memcomparable format, as hex. The last byte gives the padding's length. */
const encodeKey = (key: string): string =>
  Buffer.from([...Buffer.from(key.padEnd(8, '\0')), 0xff - (8 - key.length)]).toString('hex');
