import { setTimeout as sleep } from 'node:timers/promises';
import type { Lab } from '../../../lab/labd/client.js';
import type { Load } from '../../../lab/store/load.js';
import { PROFILES } from '../../../subjects/tikv/profiles.js';
import { createClientObserver } from './client-observer.js';
import { observePd } from './pd-observer.js';
import type { Row } from './rows.js';
import { observeStores } from './store-observer.js';

/** Interval between recorded rows, which is one second in the `real` profile. */
const ROW_INTERVAL_MS = 1_000;
/** Timeout for a store's `/status` endpoint. The same timeout was used when recording a real TiKV cluster. */
const STATUS_TIMEOUT_MS = 900;
/**
 * Timeout for PD requests. It is longer than the `/status` timeout, so that a busy machine is not recorded as an
 * unresponsive PD.
 */
const PD_TIMEOUT_MS = 2_500;

/**
 * Polls a test cluster until stopped. It polls once a second, or proportionally more often if the cluster's timers are
 * sped up.
 */
export interface Recorder {
  /** Returns the rows so far. Each row's `s` is the simulated seconds since `zero`, a Unix time in milliseconds. */
  rows(zero: number): Row[];
  stop(): Promise<void>;
}

interface TimedObservation {
  readonly at: number;
  readonly parts: Omit<Row, 's'>;
}

/** Returns how many times faster the simulated cluster's timers run than a real cluster's. */
export function getTimeScale(lab: Lab): number {
  const { profile } = lab.topology();
  return PROFILES.real.cluster.storeHeartbeatMs / PROFILES[profile].cluster.storeHeartbeatMs;
}

/** Creates a recorder for a lab and starts it immediately. */
export function startRecorder({ lab, load }: { readonly lab: Lab; readonly load: Load }): Recorder {
  const scale = getTimeScale(lab);
  const members = lab.topology().pd.map(({ clientUrl }) => clientUrl);
  const sampleClients = createClientObserver(load);
  const samples: TimedObservation[] = [];
  let stopped = false;

  async function takeSample(): Promise<void> {
    const [pd, stores] = await Promise.all([
      observePd({ members, limitMs: PD_TIMEOUT_MS / scale, scale }),
      observeStores(lab, STATUS_TIMEOUT_MS / scale),
    ]);
    // Timestamp the row at the end of the poll, so that no row shows a fault before it happened.
    samples.push({ at: Date.now(), parts: { ...pd, ...stores, ...sampleClients() } });
  }

  async function run(): Promise<void> {
    while (!stopped) {
      const began = performance.now();
      await takeSample();
      await sleep(Math.max(0, ROW_INTERVAL_MS / scale - (performance.now() - began)));
    }
  }

  const ran = run();
  ran.catch(() => undefined);
  return {
    rows: (zero) => samples.map(({ at, parts }) => ({ s: Math.round(((at - zero) / 100) * scale) / 10, ...parts })),
    async stop() {
      stopped = true;
      await ran;
    },
  };
}
