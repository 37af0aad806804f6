import type { Step } from '../domain/approval/proposal.js';
import { isObjectChange } from '../domain/changes/prepared.js';
import type { FileOrigin } from '../domain/lasting/origin.js';
import { type AwaitedSync, namePublished, type Publication } from '../domain/lasting/publication.js';
import { failure, type Result } from '../domain/result.js';
import type { GitCorrection, ObjectChanges } from '../subject/object-changes.js';
import type { Publisher, TracedOrigin } from '../subject/type.js';
import { buildObjectPatch, type PatchRequest, type SourcePatch } from './source-patch.js';

export interface OriginDeps extends PatchRequest {
  readonly publisher?: Publisher;
}

interface Offer {
  readonly patch: SourcePatch;
  /** What brings the fault back without the patch, such as `the next Ansible run`. */
  readonly threat: string;
  /** What the patch repairs, for the subject of Medic's commit. */
  readonly subject: string;
  readonly sync?: AwaitedSync;
}

/** Adds a patch to an origin, with its publication unless an earlier attempt at that went wrong. */
export async function offerPatch(origin: FileOrigin, offer: Offer, { publisher }: OriginDeps): Promise<TracedOrigin> {
  const { id, files, reverts, remark, ...patch } = offer.patch;
  const otherwise = `or ${offer.threat} brings the fault back`;
  const how = reverts ? `revert commit ${reverts}` : `apply the patch to ${files.join(', ')}`;
  const fix = [`${how} in your repository, ${otherwise}`, remark ?? []].flat().join('; ');
  if (!publisher) return { ...origin, patch, fix };
  const earlier = await publisher.read(id);
  if (earlier.state === 'failed' || earlier.state === 'unknown')
    return { ...origin, patch, fix: `${fix}. Medic does not publish it again, because ${earlier.why}` };
  const { repository, commandSha } = publisher;
  const title = `${reverts ? `Revert ${reverts}` : `Patch ${files.join(', ')}`} to repair ${offer.subject}`;
  const publication: Publication = { id, repository, patch, reverts, title, commandSha, sync: offer.sync };
  if (earlier.state !== 'published') return { ...origin, patch, fix, remark, publication };
  return {
    ...origin,
    patch,
    fix: `merge ${namePublished(earlier.link)}, ${otherwise}`,
    link: earlier.link ?? undefined,
    publication: offer.sync && { ...publication, isPublished: true },
  };
}

export const explainNoPatch = (origin: FileOrigin, why: string): FileOrigin => ({
  ...origin,
  fix: `${origin.fix}. There is no patch, because ${why}`,
});

interface ObjectTrace extends OriginDeps {
  readonly objectChanges: ObjectChanges;
  readonly environment: string;
  readonly signal?: AbortSignal;
}

/** Adds one patch for all of a plan's changes to objects to the origin of the first, if a tool deploys them all. */
export async function traceObjects(
  origin: FileOrigin,
  steps: readonly Step[],
  deps: ObjectTrace,
): Promise<TracedOrigin> {
  const changes = steps.flatMap(({ target, change: { change, object: site } = {} }) =>
    site && change && isObjectChange(change) && change.kind !== 'restart-rollout' ? { target, change, site } : [],
  );
  // What the policy leaves to a person stays theirs in Git too.
  if (!origin.owner || changes.some(({ site }) => !site.owner || (site.refusal && !site.isReadOnly))) return origin;
  const corrections: GitCorrection[] = [];
  for (const { target, change } of changes) {
    const request = { stepId: '', target, earlier: [], secrets: deps.secrets, signal: deps.signal };
    const found = await deps.objectChanges.findCorrection(change, request);
    if (!found?.ok) return found ? explainNoPatch(origin, found.why) : origin;
    corrections.push(found.value);
  }
  const built = await buildIfDistinct(corrections, deps);
  if (!built.ok) return explainNoPatch(origin, built.why);
  const sites = changes.map(({ site }) => site);
  const isOnlyWay = corrections.some((one) => one.isSelfHealing) || sites.some((site) => site.isReadOnly);
  const sync: AwaitedSync = {
    owner: origin.owner.name,
    objects: corrections.map(({ synced }) => synced),
    workloads: [
      ...new Set(sites.flatMap(({ apply }) => (apply?.rollout || apply?.scalesDownTo ? apply.workload : []))),
    ],
  };
  const subject = [...new Set(sites.map(({ name }) => name))].join(', ');
  return offerPatch(
    origin,
    { patch: built.value, threat: sync.owner, subject, sync: isOnlyWay ? sync : undefined },
    deps,
  );
}

/** Each correction starts from the live object, so two of one field do not add up. */
async function buildIfDistinct(corrections: readonly GitCorrection[], deps: ObjectTrace): Promise<Result<SourcePatch>> {
  const fields = corrections.flatMap(({ synced }) => synced.fields.map(({ path }) => `${path} of ${synced.name}`));
  const twice = fields.find((field, at) => fields.indexOf(field) !== at);
  return twice ? failure(`two steps change ${twice}`) : buildObjectPatch(corrections, deps.environment, deps);
}
