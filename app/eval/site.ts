import { rmSync } from 'node:fs';
import { join } from 'node:path';
import pLimit from 'p-limit';
import { type Lab, requireHealthy } from '../../chaos/lab.js';
import type { LabSubjectType, LabType, LaunchedMachines } from '../../chaos/lab-type.js';
import { MedicError } from '../../src/domain/errors.js';
import type { ProfileName } from '../../src/domain/profile.js';
import type { Campaign } from './scoring/campaign.js';

/** A disposable cluster that is created for one evaluation trial, such as a test of how Medic handles a fault. */
export interface TrialSite extends Partial<Pick<LaunchedMachines, 'binaries' | 'spreadData'>> {
  readonly type: LabSubjectType;
  readonly kind: LabType;
  readonly lab: Lab;
  readonly profile: ProfileName;
  /** Description of the binaries that run on the lab's machines. Omitted for a local lab. */
  readonly programs?: string;
  /** Path of the medic.yaml that describes the service. `null` for a local lab, which needs no configuration. */
  readonly configFile: string | null;
  stop(): Promise<void>;
}

interface SiteOptions {
  readonly type: LabSubjectType;
  readonly campaign: Pick<Campaign, 'lab' | 'profile' | 'like' | 'programs' | 'demand'>;
  readonly shape: Readonly<Record<string, number>>;
  readonly folder: string;
}

const STORES = 4;
/** Applies to the test clients that Medic can see. Separate clients send the requests used for scoring. */
const REQUESTS_PER_SECOND = { normal: 40, light: 4 };
/** Starts one lab at a time. A starting lab uses all CPUs, and the labs of other trials must stay responsive. */
const runExclusively = pLimit(1);
const HEALTH_TIMEOUT_MS = { fast: 60_000, real: 300_000 };

/** Waits until the service is healthy, or throws `MEDIC_LAB_UNHEALTHY`. It never outlives this process. */
export async function openSite({ type, campaign, shape, folder }: SiteOptions): Promise<TrialSite> {
  const { profile, like, programs = {}, demand } = campaign;
  const kind = await type.lab();
  const lab = { dir: getLabDir(folder), shape: { stores: STORES, ...like?.shape, ...shape }, profile };
  const opened = await runExclusively(async (): Promise<Omit<TrialSite, 'type' | 'kind'>> => {
    if (campaign.lab === 'local') {
      const { ready, stop } = kind.launch(lab);
      return { lab: await ready, profile, configFile: null, stop };
    }
    const machines = await kind.machines?.();
    if (!machines) throw new MedicError('MEDIC_USAGE', `there is no machine-based lab for ${type.title}`);
    const launched = await machines.launch({
      ...lab,
      stores: lab.shape.stores,
      programs,
      versions: like?.versions,
      parentLink: 'pipe',
      requestsPerSecond: REQUESTS_PER_SECOND[demand === 'light' ? 'light' : 'normal'],
      onProgress: () => undefined,
    });
    return { ...launched, stop: async () => void (await machines.stop(lab.dir, { atOnce: true })) };
  });
  const settle = (leaders: 'spread' | 'anywhere') =>
    requireHealthy(opened.lab, HEALTH_TIMEOUT_MS[opened.profile], leaders);
  try {
    if (opened.spreadData) await settle('anywhere').then(opened.spreadData);
    await settle('spread');
    if (like) await kind.applySettings?.(lab.dir, like.settings).then(() => settle('spread'));
    return { type, kind, ...opened };
  } catch (error) {
    await opened.stop();
    throw error;
  }
}

/** First stops any nodes that are still running, which can happen if the evaluation was killed. */
export async function removeSite({ type, campaign, folder }: Omit<SiteOptions, 'shape'>): Promise<void> {
  const dir = getLabDir(folder);
  const kind = await type.lab();
  await (campaign.lab === 'local' ? kind.stop(dir) : (await kind.machines?.())?.stop(dir));
  rmSync(dir, { recursive: true, force: true });
}

const getLabDir = (folder: string): string => join(folder, 'lab');
