import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { leadersByStore } from '../../../chaos/tikv/leaders.js';
import type { Lab } from '../../../lab/labd/client.js';
import { launchLab } from '../../../lab/labd/launch.js';
import { createStoreClient } from '../../../lab/store/client.js';
import { type Load, startLoad } from '../../../lab/store/load.js';
import { injectSceneFault } from './inject-fault.js';
import { getTimeScale, type Recorder, startRecorder } from './recorder.js';
import { compressRows, findUnlistedTimes, NO_ANSWER, type Recording, type Row } from './rows.js';
import type { FaultScene } from './scenes.js';

const REGIONS = 24;
const OPS_PER_SECOND = 80;
/**
 * Description of the simulated lab. The lab runs the same load as the real cluster did when it was recorded, so that
 * their recordings can be compared.
 */
export const LAB_DESCRIPTION = `simulated, 3 PDs, 4 stores, ${REGIONS} regions, ${OPS_PER_SECOND} ops/s`;

const HEALTHY_TIMEOUT_MS = 60_000;
/** Seconds to record before injecting a fault. The wait is shorter if the simulator's timers are sped up. */
const PRE_FAULT_S = 12;
/**
 * Tolerance, in seconds, when waiting for a store's last heartbeat to reach the age at which the fault should be
 * injected.
 */
const AGE_TOLERANCE_S = 1;

/** Injects a fault into a new simulated cluster and records how the cluster behaves. */
export async function recordScene(scenario: FaultScene): Promise<Recording> {
  const folder = mkdtempSync(join(tmpdir(), 'medic-sequences-'));
  const launched = launchLab({ dir: join(folder, 'lab'), regions: REGIONS });
  try {
    const lab = await launched.ready;
    const health = await lab.waitHealthy({ deadlineMs: HEALTHY_TIMEOUT_MS });
    if (!health.healthy) throw new Error(`the lab is not healthy: ${health.missing.join('; ')}`);
    return await withLoad(lab, (load) => playScene({ lab, load, scene: scenario, folder }));
  } finally {
    await launched.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function withLoad<T>(lab: Lab, work: (load: Load) => Promise<T>): Promise<T> {
  const pd = lab.topology().pd.map(({ clientUrl }) => clientUrl);
  const client = createStoreClient({ pd, attemptMs: 2_000 / getTimeScale(lab), giveUpMs: 15_000 / getTimeScale(lab) });
  const load = startLoad({ client, opsPerSecond: OPS_PER_SECOND, regions: REGIONS });
  try {
    return await work(load);
  } finally {
    await load.stop();
    client.close();
  }
}

interface PlaySceneOptions {
  readonly lab: Lab;
  readonly load: Load;
  readonly scene: FaultScene;
  readonly folder: string;
}

async function playScene({ lab, load, scene, folder }: PlaySceneOptions): Promise<Recording> {
  const realSeconds = (s: number) => sleep((s * 1_000) / getTimeScale(lab));
  const recorder = startRecorder({ lab, load });
  await realSeconds(PRE_FAULT_S);
  const names = await fetchStoreNames(lab);
  const [busiestStore = ''] = [...(await leadersByStore(lab.topology()))].sort(([, a], [, b]) => b - a)[0] ?? [];
  if (scene.heartbeatAgeS !== undefined)
    await waitForHeartbeatAge({ lab, recorder, store: busiestStore, ageS: scene.heartbeatAgeS });
  const target =
    scene.heartbeatAgeS === undefined
      ? ({ pick: 'most-leaders' } as const)
      : ({ pick: 'named', name: busiestStore } as const);
  const done = await injectSceneFault(scene.fault, { lab, busiestStore, target, folder });
  await sleep(done.at + (scene.heldS * 1_000) / getTimeScale(lab) - Date.now());
  await done.heal();
  const healedAt = Date.now();
  await realSeconds(scene.watchedS);
  await recorder.stop();
  const rows = recorder.rows(done.at);
  return {
    scenario: scene.scene,
    what: done.what,
    healed_at_s: Math.round(((healedAt - done.at) / 100) * getTimeScale(lab)) / 10,
    stores_by_id: names,
    pd_leader_before: findLeaderBeforeFault(rows),
    unlisted_from_s: findUnlistedTimes(rows),
    rows: compressRows(rows),
  };
}

/** Returns the last PD leader that any member reported before the fault. */
function findLeaderBeforeFault(rows: readonly Row[]): string {
  const named = rows.filter(({ s }) => s < 0).flatMap(({ pd }) => [pd].flat().filter((word) => /^pd-\d+$/.test(word)));
  return named.at(-1) ?? '';
}

interface HeartbeatAgeOptions {
  readonly lab: Lab;
  readonly recorder: Recorder;
  readonly store: string;
  readonly ageS: number;
}

/** Waits until a store's last heartbeat is `ageS` seconds old. */
async function waitForHeartbeatAge({ lab, recorder, store, ageS }: HeartbeatAgeOptions): Promise<void> {
  const names = await fetchStoreNames(lab);
  const deadline = Date.now() + HEALTHY_TIMEOUT_MS;
  while (Date.now() < deadline) {
    const stores = recorder.rows(0).at(-1)?.stores ?? NO_ANSWER;
    const cell = Object.entries(stores === NO_ANSWER ? {} : stores).find(([id]) => names[id] === store)?.[1];
    if (cell !== undefined && Math.abs(cell[5] - ageS) <= AGE_TOLERANCE_S) return;
    await sleep(20);
  }
  throw new Error(`timed out waiting for the last heartbeat of ${store} to be ${ageS} s old`);
}

async function fetchStoreNames(lab: Lab): Promise<Record<string, string>> {
  const { pd, stores } = lab.topology();
  for (const { clientUrl } of pd) {
    const response = await fetch(`${clientUrl}/pd/api/v1/stores`).catch(() => null);
    if (response?.status !== 200) continue;
    const listed = (await response.json()) as { stores: { store: { id: number; address: string } }[] };
    return Object.fromEntries(
      listed.stores.map(({ store }) => [
        String(store.id),
        stores.find(({ address }) => address === store.address)?.name ?? store.address,
      ]),
    );
  }
  throw new Error('no PD member returned the store list');
}
