import { type Instant, msBetween } from '../domain/ids.js';

export interface Deploy {
  /** The full commit hash. */
  readonly revision: string;
  /** The first and last times at which the revision was seen running. */
  readonly from: Instant;
  readonly until: Instant;
  /** Total time for which the service was healthy on this revision. */
  readonly wellMs: number;
  /** The last time that the service was healthy on this revision, or `null` if it never was. */
  readonly wellAt: Instant | null;
}

const MAX_DEPLOYS = 20;
/** The most that one interval adds to a revision's healthy time. Health during a longer gap is unknown. */
const MAX_SAMPLE_GAP_MS = 60_000;

export interface DeployObservation {
  readonly at: Instant;
  /** All running revisions. There are several while a deploy is in progress or has stopped halfway. */
  readonly revisions: readonly string[];
  /** True if the service is healthy. `null` if some health checks could not be evaluated. */
  readonly isWell: boolean | null;
}

/** A revision that returns after another one counts as a new deploy. */
export function updateDeploys(
  deploys: readonly Deploy[],
  { at, revisions, isWell }: DeployObservation,
): readonly Deploy[] {
  const before = listRunningDeploys(deploys);
  const isStillRunning = (deploy: Deploy) => before.includes(deploy) && revisions.includes(deploy.revision);
  const begun = revisions.filter((revision) => !before.some((deploy) => deploy.revision === revision));
  return [
    ...deploys.map((deploy) => (isStillRunning(deploy) ? extendDeploy(deploy, { at, isWell }) : deploy)),
    ...begun.map((revision) => ({ revision, from: at, until: at, wellMs: 0, wellAt: isWell ? at : null })),
  ].slice(-MAX_DEPLOYS);
}

function extendDeploy(deploy: Deploy, { at, isWell }: Pick<DeployObservation, 'at' | 'isWell'>): Deploy {
  if (!isWell) return { ...deploy, until: at };
  const sinceMs = deploy.wellAt === deploy.until ? Math.min(msBetween(deploy.until, at), MAX_SAMPLE_GAP_MS) : 0;
  return { ...deploy, until: at, wellAt: at, wellMs: deploy.wellMs + sinceMs };
}

export function listRunningDeploys(deploys: readonly Deploy[]): readonly Deploy[] {
  const last = deploys
    .map(({ until }) => until)
    .sort()
    .at(-1);
  return deploys.filter(({ until }) => until === last);
}
