import { rmSync } from 'node:fs';
import { join } from 'node:path';
import pLimit from 'p-limit';
import type { Lab } from '../../chaos/lab.js';
import type { LabSubjectType, LabType, LaunchedMachines } from '../../chaos/lab-type.js';
import { MedicError } from '../../src/domain/errors.js';
import type { ProfileName } from '../../src/domain/profile.js';
import type { ClusterSpec } from '../../src/subject/onboarding.js';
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

export interface SiteOptions {
  readonly type: LabSubjectType;
  readonly campaign: Pick<Campaign, 'lab' | 'profile' | 'like' | 'programs' | 'demand'>;
  /** The cluster shape that the fault requires. */
  readonly shape: Readonly<Record<string, number>>;
  readonly folder: string;
}

const STORES = 4;
/**
 * Request rate of the test clients whose errors and latency Medic can see. Separate clients send additional requests,
 * which are used to score Medic's handling of the fault.
 */
const REQUESTS_PER_SECOND = { normal: 40, light: 4 };
/** Starts one lab at a time. A starting lab uses all CPUs, and the labs of other trials must stay responsive. */
const runExclusively = pLimit(1);
const HEALTH_TIMEOUT_MS = { fast: 60_000, real: 300_000 };

/**
 * Creates the service for a trial and waits until it is healthy. The service never outlives this process. Throws
 * `MEDIC_LAB_UNHEALTHY`.
 */
export async function openSite({ type, campaign, shape, folder }: SiteOptions): Promise<TrialSite> {
  const { profile, like, programs = {} } = campaign;
  const kind = await type.lab();
  const opened = await runExclusively(() =>
    (campaign.lab === 'local' ? openLocal : openMachines)(kind, {
      dir: getLabDir(folder),
      shape: { stores: STORES, ...like?.shape, ...shape },
      profile,
      programs,
      requestsPerSecond: REQUESTS_PER_SECOND[campaign.demand === 'light' ? 'light' : 'normal'],
      versions: like?.versions,
    }),
  );
  try {
    if (opened.spreadData) await requireHealthy(opened, 'anywhere').then(opened.spreadData);
    await requireHealthy(opened);
    if (like) {
      await kind.applySettings?.(opened.lab.dir, like.settings);
      await requireHealthy(opened);
    }
    return { type, kind, ...opened };
  } catch (error) {
    await opened.stop();
    throw error;
  }
}

async function requireHealthy({ lab, profile }: OpenedLab, leaders: 'spread' | 'anywhere' = 'spread'): Promise<void> {
  const health = await lab.waitHealthy({ deadlineMs: HEALTH_TIMEOUT_MS[profile], leaders });
  if (!health.healthy)
    throw new MedicError('MEDIC_LAB_UNHEALTHY', `the lab is not healthy yet: ${health.missing.join('; ')}`);
}

/**
 * Removes the test cluster of an evaluation trial. First stops any nodes that are still running, which can happen if
 * the evaluation was killed.
 */
export async function removeSite({ type, campaign, folder }: Omit<SiteOptions, 'shape'>): Promise<void> {
  const dir = getLabDir(folder);
  const kind = await type.lab();
  await (campaign.lab === 'local' ? kind.stop(dir) : (await kind.machines?.())?.stop(dir));
  rmSync(dir, { recursive: true, force: true });
}

const getLabDir = (folder: string): string => join(folder, 'lab');

interface LaunchOptions extends Pick<SiteOptions, 'shape'> {
  readonly dir: string;
  readonly profile: ProfileName;
  readonly programs: NonNullable<Campaign['programs']>;
  readonly requestsPerSecond: number;
  readonly versions: ClusterSpec['versions'] | undefined;
}

type OpenedLab = Omit<TrialSite, 'type' | 'kind'>;

async function openLocal(kind: LabType, { dir, shape, profile }: LaunchOptions): Promise<OpenedLab> {
  const launched = kind.launch({ dir, shape, profile });
  return { lab: await launched.ready, profile, configFile: null, stop: launched.stop };
}

async function openMachines(
  kind: LabType,
  { dir, shape, profile, programs, versions, requestsPerSecond }: LaunchOptions,
): Promise<OpenedLab> {
  const machines = await kind.machines?.();
  if (!machines)
    throw new MedicError('MEDIC_USAGE', 'this service type has no lab that runs each node on its own host');
  const launched = await machines.launch({
    dir,
    stores: shape.stores ?? STORES,
    shape,
    profile,
    programs,
    versions,
    parentLink: 'pipe',
    requestsPerSecond,
    onProgress: () => undefined,
  });
  return { ...launched, stop: () => machines.stop(dir, { atOnce: true }).then(() => undefined) };
}
