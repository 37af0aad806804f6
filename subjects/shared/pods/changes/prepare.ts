import type { KubernetesObject } from '@kubernetes/client-node';
import type { ObjectChange } from '../../../../src/domain/changes/change.js';
import type { ObjectSite, PodEffect } from '../../../../src/domain/changes/object-site.js';
import type { KeyedHash } from '../../../../src/drift/snapshot/keyed-hash.js';
import { diffFields, getField } from '../../../../src/kubernetes/fields.js';
import { KubernetesError, listObjects } from '../../../../src/kubernetes/objects.js';
import { forbid, forbidSelf, type Refusal, reject } from '../../../../src/policy/changes/refusal.js';
import type { ObjectChangeRequest, PreparedObjectChange } from '../../../../src/subject/object-changes.js';
import { getScaled } from '../compare/read.js';
import { describeEmptyDirs, formatWorkload } from '../lookup.js';
import { WORKLOADS_API } from '../names.js';
import type { StoredChange } from '../observe/memory.js';
import { findManagingTool, findOwner, getUpdateStrategy, type WorkloadObject } from '../observe/objects.js';
import { type Revision, readRevisions } from '../observe/revisions.js';
import { explainBrokenBudget } from '../repair/budgets.js';
import { type ChangeContext, FORBIDDEN, writeObject } from '../repair/patch.js';
import type { Workload } from '../state.js';
import { checkDifference } from './allowed.js';
import { buildDesired } from './desired.js';
import { applyEdits, getVersion, hashValue, listEdits } from './edits.js';
import {
  CHANGEABLE_KINDS,
  formatObject,
  getListPath,
  getObjectPath,
  getTypeFields,
  type ObjectRef,
  parseObjectName,
  readLive,
} from './kinds.js';
import { findSecretField, formatCommand, formatDiff, type ShownChange } from './show.js';
import { listUsers, type ObjectUser } from './users.js';

const MAX_CHANGE_KIB = 256;
const MAX_DIFF_CHARS = 16_000;
const MAX_STORED = 200;
/** As long as Medic watches for a repair being undone. */
const STORED_MS = 8 * 86_400_000;

interface Request extends ObjectChangeRequest, ChangeContext {
  readonly workloads: readonly Workload[];
  readonly getHash: () => Promise<KeyedHash>;
}

type Survey = Awaited<ReturnType<typeof surveyObject>>;

/** Tries a change on the server, judges the difference that results, and stores it for the step and its rollback. */
export async function prepareObjectChange(
  change: ObjectChange,
  request: Request,
): Promise<PreparedObjectChange | Refusal> {
  const ref = parseObjectName(change.object);
  if (!ref) return forbid(`Medic changes only these kinds: ${CHANGEABLE_KINDS.join(', ')}`);
  const survey = await surveyObject(ref, request);
  const { current: before, healthy, users } = survey;
  if (users.some(isMedic)) return forbidSelf(`Medic itself uses ${change.object}`);
  const hash = await request.getHash();
  const desired = buildDesired(change, { ...survey, nowMs: request.now(), hash, secrets: request.secrets });
  if (!desired.ok) return reject(desired.why);
  const { after, obstacle } = await tryChange(desired.value, survey, request);
  const compare = (to: KubernetesObject): ShownChange => {
    return { before, after: to, fields: listEdits(before ?? getTypeFields(ref.kind), to), secrets: request.secrets };
  };
  // Each dry run of a new Service may give it another address.
  const shown = compare(before ? after : desired.value);
  const isRestart = change.kind === 'restart-rollout';
  const lines = isRestart ? [] : formatDiff(shown);
  const isLongCopy = !before && lines.join('\n').length > MAX_DIFF_CHARS;
  const diff = isLongCopy ? shown.fields.map(({ path }) => `+ ${path}, as it was when healthy`) : lines;
  const unfit = checkContent(shown, diff, survey);
  if (unfit) return unfit;

  const effects = findEffects(after, survey);
  const verdict = checkDifference({
    ...shown,
    after,
    kind: ref.kind,
    healthy,
    users: users.map((one) => one.definition),
  });
  const refusal = verdict.ok ? (obstacle ?? (await checkEffect(effects.apply, survey, request))) : forbid(verdict.why);
  // The step is in the ticket's history, where a plain checksum would let anyone test a guess at a secret.
  const version = before ? hash(getVersion(before)) : getVersion(null);
  const site: ObjectSite = {
    // A plan is prepared again before it runs, and must then be the same.
    id: hash(hashValue([request.stepId, change, version, isRestart || shown.fields])),
    api: WORKLOADS_API,
    name: formatObject(ref),
    namespace: request.namespace,
    uid: before?.metadata?.uid,
    command: formatCommand(change, request.namespace, compare(desired.value)),
    owner: nameOwner(after),
    ...effects,
    ...(verdict.ok && verdict.value),
    ...(refusal && { refusal }),
  };
  if (!refusal) await store(site, shown, request);
  return { change, before: version, diff: [...diff, ...listRemarks(site, users)], object: site };
}

/** Reads an object as the plan's earlier steps will leave it, and what else decides about a change to it. */
async function surveyObject(ref: ObjectRef, request: Request) {
  const { client, namespace, signal } = request;
  const [name, path] = [formatObject(ref), getObjectPath(namespace, ref)];
  const live = await readLive(request, ref);
  const users = await listUsers(request, request.workloads, { ref, live });
  const { changes } = request.memory.current();
  const planned = request.earlier.flatMap((site) => (site.name === name && changes[site.id]?.edits) || []);
  const dryRun = (desired: KubernetesObject) => writeObject({ ...request, isDryRun: true }, path, live, desired);
  const own = users.find(({ workload }) => formatWorkload(workload) === name);
  const revisions = own
    ? (await readRevisions(request, { kind: own.workload.kind, object: own.definition }, signal)).all
    : [];
  // An autoscaler leaves a workload without replicas alone.
  const autoscalers = own?.workload.replicas
    ? await listObjects<KubernetesObject>(client, getListPath(namespace, 'horizontalpodautoscaler'), signal).catch(
        () => [],
      )
    : [];
  return {
    ref,
    users,
    revisions,
    dryRun,
    current: live && planned.length > 0 ? await dryRun(applyEdits(live, planned)) : live,
    healthy: users.find((user) => user.healthy)?.healthy,
    isAutoscaled: autoscalers.some((one) => getScaled(one) === name),
  };
}

/** This is how the chart labels Medic's own pod. */
const isMedic = ({ definition }: ObjectUser): boolean =>
  /(^|-)medic(-|$)/.test(definition.metadata?.labels?.['app.kubernetes.io/name'] ?? '');

async function tryChange(desired: KubernetesObject, { ref, users, dryRun }: Survey, { namespace }: Request) {
  const advise = (why: string) => ({ after: desired, obstacle: forbid(why) });
  if (users.length === 0)
    return advise(`no workload of the step's \`service\` uses ${formatObject(ref)} in ${namespace}`);
  try {
    return { after: await dryRun(desired), obstacle: null };
  } catch (error) {
    if (!(error instanceof KubernetesError) || error.status !== FORBIDDEN) throw error;
    return advise(`Kubernetes refused the dry run (${error.message})`);
  }
}

function checkContent(shown: ShownChange, diff: readonly string[], { ref, isAutoscaled }: Survey): Refusal | null {
  const { fields } = shown;
  if (fields.length === 0) return reject('the object already has these values: leave this step out');
  if (JSON.stringify(fields).length > MAX_CHANGE_KIB * 1024 || diff.join('\n').length > MAX_DIFF_CHARS)
    return forbid(`a step can change ${MAX_CHANGE_KIB} KiB of fields, with a diff of ${MAX_DIFF_CHARS} characters`);
  if (isAutoscaled && fields.some(({ path }) => path === 'spec.replicas'))
    return reject('an autoscaler sets the number of replicas: change its minReplicas or maxReplicas instead');
  const secret = ref.kind !== 'configmap' && findSecretField(shown);
  return secret ? forbid(`${secret.path} may hold a secret, which Medic does not store for a rollback`) : null;
}

function findEffects(after: KubernetesObject, survey: Survey): Pick<ObjectSite, 'apply' | 'undo' | 'whyKept'> {
  const {
    current,
    users: [user],
    revisions,
  } = survey;
  if (!current) return { whyKept: 'Medic never deletes an object, so a rollback leaves the healthy copy in place' };
  if (!user) return {};
  const apply = findEffect(current, after, user.workload, revisions);
  const undo = findEffect(after, current, user.workload, revisions);
  return undo?.scalesDownTo !== undefined && deletesClaims(user)
    ? { apply, whyKept: 'scaling down again would delete volume claims' }
    : { apply, undo };
}

function findEffect(
  from: WorkloadObject,
  to: WorkloadObject,
  workload: Workload,
  revisions: readonly Revision[],
): PodEffect | undefined {
  const differs = (key: string) => diffFields(getField(from, `spec.${key}`), getField(to, `spec.${key}`)).length > 0;
  const [had = 0, has = 0] = [from, to].map((one) =>
    Number(one.spec?.replicas ?? getField(one, 'spec.maxReplicas') ?? 0),
  );
  const isRolled = ['template', 'paused', 'strategy', 'updateStrategy'].some(differs);
  if (!isRolled && had === has) return undefined;
  const revision = revisions.find(({ template }) => diffFields(template, to.spec?.template).length === 0)?.name;
  const strategy = getUpdateStrategy(workload.kind, to);
  // An earlier step of the plan may have changed it.
  const hasNewStrategy =
    ['replicas', 'paused', 'strategy', 'updateStrategy'].some(differs) ||
    diffFields(workload.strategy, strategy).length > 0;
  return {
    workload: formatWorkload(workload),
    ...(has < had && { scalesDownTo: has }),
    ...(isRolled && {
      rollout: { revision, ...(hasNewStrategy && { strategy }) },
    }),
  };
}

const deletesClaims = ({ definition: { spec } }: ObjectUser): boolean =>
  spec?.persistentVolumeClaimRetentionPolicy?.whenScaled === 'Delete';

async function checkEffect(
  effect: PodEffect | undefined,
  { users: [user] }: Survey,
  request: Request,
): Promise<Refusal | null> {
  if (!effect || !user) return null;
  if (effect.scalesDownTo !== undefined) {
    if (deletesClaims(user)) return forbid('scaling down would delete volume claims');
    if (user.workload.owner) return forbid(`only ${user.workload.owner.name} can remove its members safely`);
    if (effect.scalesDownTo === 0) return forbid('the workload would have no pods');
  }
  const reason = await explainBrokenBudget(request, user, effect).catch((error: Error) => error);
  if (reason instanceof Error) return forbid(`the disruption budgets cannot be read (${reason.message})`);
  return reason === null ? null : { code: 'MEDIC_POLICY_QUORUM', reason };
}

function nameOwner({ metadata }: KubernetesObject): string | undefined {
  const owner = findOwner(metadata);
  return owner ? `${owner.kind} ${owner.name}` : findManagingTool(metadata);
}

function listRemarks({ name, apply, addsCode, reach }: ObjectSite, users: readonly ObjectUser[]): readonly string[] {
  const lost = describeEmptyDirs(users.flatMap(({ workload }) => workload.pods));
  const loss = lost ? `, which erases ${lost}` : '';
  return [
    ...(apply?.rollout ? [`the pods of ${apply.workload} are replaced${loss}`] : []),
    ...(lost && apply?.scalesDownTo !== undefined ? [`pods are removed${loss}`] : []),
    ...(name.startsWith('configmap/') ? [`broken pods that use it are replaced${loss}`] : []),
    ...(addsCode ? ['this change adds an image or text that the pods will run, so it needs two approvers'] : []),
    ...(reach ? [`this change ${reach}, so it needs two approvers`] : []),
  ];
}

function store({ id, name, uid, apply, undo }: ObjectSite, { before, after, fields }: ShownChange, request: Request) {
  const stored: StoredChange = {
    atMs: request.now(),
    site: { name, uid, apply, undo },
    version: getVersion(before),
    ...(before ? { edits: fields } : { edits: [], created: after }),
    activates: request.earlier.flatMap((one) =>
      apply?.rollout && one.uid && one.name.startsWith('configmap/') ? one.id : [],
    ),
  };
  return request.memory.update((old) => {
    const recent = Object.entries(old.changes).filter(([, { atMs }]) => stored.atMs - atMs < STORED_MS);
    return { ...old, changes: { ...Object.fromEntries(recent.slice(-MAX_STORED)), [id]: old.changes[id] ?? stored } };
  });
}
