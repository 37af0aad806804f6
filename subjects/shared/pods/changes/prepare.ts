import type { KubernetesObject } from '@kubernetes/client-node';
import type { ObjectChange } from '../../../../src/domain/changes/change.js';
import type { ObjectSite } from '../../../../src/domain/changes/object-site.js';
import { success } from '../../../../src/domain/result.js';
import { KubernetesError } from '../../../../src/kubernetes/objects.js';
import { forbid, forbidSelf, type Refusal, reject } from '../../../../src/policy/changes/refusal.js';
import type { PreparedObjectChange } from '../../../../src/subject/object-changes.js';
import { describeEmptyDirs } from '../lookup.js';
import { WORKLOADS_API } from '../names.js';
import type { StoredChange } from '../observe/memory.js';
import { findManagingTool, findOwner } from '../observe/objects.js';
import { FORBIDDEN } from '../repair/patch.js';
import { checkDifference } from './allowed.js';
import { checkReplacement, explainHeldClaim, toNewClaim, tryReplacement } from './claims.js';
import { buildDesired } from './desired.js';
import { getVersion, hashValue, listEdits } from './edits.js';
import { checkEffect, findEffects } from './effects.js';
import { CHANGEABLE_KINDS, formatObject, getTypeFields, parseObjectName } from './kinds.js';
import { formatCommand, formatDiff, listSecretFields, type ShownChange } from './show.js';
import { type Request, type Survey, surveyObject } from './survey.js';
import type { ObjectUser } from './users.js';

const MAX_CHANGE_KIB = 256;
/** Both versions of a ConfigMap, of which each can have 1 MiB. */
const MAX_BUILT_IN_KIB = 2_560;
const MAX_DIFF_CHARS = 16_000;
const MAX_STORED = 200;
/** As long as Medic watches for a repair being undone. */
const STORED_MS = 8 * 86_400_000;

/** Tries a change on the server, judges the difference that results, and stores it for the step and its rollback. */
export async function prepareObjectChange(
  change: ObjectChange,
  request: Request,
): Promise<PreparedObjectChange | Refusal> {
  const ref = parseObjectName(change.object);
  if (!ref) return forbid(`Medic changes only these kinds: ${CHANGEABLE_KINDS.join(', ')}`);
  const survey = await surveyObject(change, ref, request);
  const { current: before, users } = survey;
  if (users.some(isMedic)) return forbidSelf(`Medic itself uses ${change.object}`);
  const hash = await request.getHash();
  const desired = buildDesired(change, { ...survey, nowMs: request.now(), hash, secrets: request.secrets });
  if (!desired.ok) return reject(desired.why);
  const misfit = change.kind === 'replace-claim' && before && checkReplacement(ref, before, desired.value);
  if (misfit) return misfit;
  const { after, obstacle, isDenied } = await tryChange(change, desired.value, survey, request);
  const compare = (to: KubernetesObject): ShownChange => {
    const fields = listEdits(before ?? getTypeFields(ref.kind), to);
    return { before, after: to, fields, secrets: request.secrets, hidesVariables: change.kind === 'roll-back' };
  };
  // Each dry run of a new Service may give it another address.
  const shown = compare(before ? after : desired.value);
  const diff = buildDiff(change, shown);
  const values = chooseValues(change, shown, survey);
  const unfit = checkContent({ shown, diff, values }, survey, request);
  if (unfit) return unfit;

  const effects = findEffects(after, survey);
  const verdict = judge(change, { ...shown, after }, survey, request);
  const refusal = verdict.ok ? (obstacle ?? (await checkEffect(effects.apply, survey, request))) : forbid(verdict.why);
  const isReadOnly = isDenied && verdict.ok && !(await checkEffect(effects.apply, survey, request));
  // The step is in the ticket's history, where a plain checksum would let anyone test a guess at a secret.
  const version = before ? hash(getVersion(before)) : getVersion(null);
  const site: ObjectSite = {
    // A plan is prepared again before it runs, and must then be the same.
    id: hash(hashValue([request.stepId, change, version, change.kind === 'restart-rollout' || shown.fields])),
    api: WORKLOADS_API,
    name: formatObject(ref),
    namespace: request.namespace,
    uid: before?.metadata?.uid,
    command: formatCommand(change, request.namespace, compare(values.created ?? desired.value)),
    owner: nameOwner(after),
    ...effects,
    ...(verdict.ok && verdict.value),
    ...(refusal && { refusal }),
    ...(isReadOnly && { isReadOnly }),
  };
  if (!refusal) await store(site, { ...values, version: getVersion(before) }, request);
  return { change, before: version, diff: [...diff, ...listRemarks(site, users)], object: site };
}

/** This is how the chart labels Medic's own pod. */
const isMedic = ({ definition }: ObjectUser): boolean =>
  /(^|-)medic(-|$)/.test(definition.metadata?.labels?.['app.kubernetes.io/name'] ?? '');

interface Trial {
  readonly after: KubernetesObject;
  readonly obstacle: Refusal | null;
  readonly isDenied?: true;
}

async function tryChange(
  change: ObjectChange,
  desired: KubernetesObject,
  survey: Survey,
  request: Request,
): Promise<Trial> {
  const { ref, users, current } = survey;
  const advise = (why: string) => ({ after: desired, obstacle: forbid(why) });
  if (users.length === 0)
    return advise(`no workload of the step's \`service\` uses ${formatObject(ref)} in ${request.namespace}`);
  try {
    if (change.kind !== 'replace-claim' || !current) return { after: await survey.dryRun(desired), obstacle: null };
    const held = await explainHeldClaim(request, ref);
    if (held) return advise(held);
    await tryReplacement(request, ref, { old: current, created: toNewClaim(desired) });
    return { after: desired, obstacle: null };
  } catch (error) {
    if (!(error instanceof KubernetesError) || error.status !== FORBIDDEN) throw error;
    // A quota or an admission policy answers with the same status, and would refuse a reconciler too.
    const isDenied = / cannot patch resource /.test(error.message);
    return { ...advise(`Kubernetes refused the dry run (${error.message})`), ...(isDenied && { isDenied }) };
  }
}

/** A return to an earlier version may be too long to show. Its fields are then only named. */
function buildDiff({ kind }: ObjectChange, shown: ShownChange): readonly string[] {
  if (kind === 'restart-rollout') return [];
  const lines = formatDiff(shown);
  const goesBack = kind === 'restore-object' || kind === 'roll-back';
  if (!goesBack || lines.join('\n').length <= MAX_DIFF_CHARS) return lines;
  return shown.fields.map(({ path }) => `+ ${path}, as it was ${kind === 'roll-back' ? 'then' : 'when healthy'}`);
}

type Values = Pick<StoredChange, 'edits' | 'revisions' | 'created'>;

/** Chooses what to store, so that the step can be run and rolled back. */
function chooseValues({ kind }: ObjectChange, { before, after, fields }: ShownChange, survey: Survey): Values {
  const { currentRevision: from = '', revision } = survey;
  if (revision) return { edits: [], revisions: { from, to: revision.name } };
  if (kind === 'replace-claim') return { edits: [], created: toNewClaim(after) };
  return before ? { edits: fields } : { edits: [], created: after };
}

interface Content {
  readonly shown: ShownChange;
  readonly diff: readonly string[];
  readonly values: Values;
}

function checkContent({ shown, diff, values }: Content, survey: Survey, { isBuiltIn }: Request): Refusal | null {
  const { fields } = shown;
  const maxKib = isBuiltIn ? MAX_BUILT_IN_KIB : MAX_CHANGE_KIB;
  if (fields.length === 0) return reject('the object already has these values: leave this step out');
  if (JSON.stringify(values).length > maxKib * 1024 || diff.join('\n').length > MAX_DIFF_CHARS)
    return forbid(`a step can change ${maxKib} KiB of fields, with a diff of ${MAX_DIFF_CHARS} characters`);
  if (survey.isAutoscaled && fields.some(({ path }) => path === 'spec.replicas'))
    return reject('an autoscaler sets the number of replicas: change its minReplicas or maxReplicas instead');
  if (values.revisions?.from === '')
    return reject('the workload has just changed. This is temporary: try again when it has its new revision');
  const [secret] = values.revisions || survey.ref.kind === 'configmap' ? [] : listSecretFields(shown);
  return secret ? forbid(`${secret.path} may hold a secret, which Medic does not store for a rollback`) : null;
}

/** A revision that was healthy may be restored as a whole, whichever fields it has. */
function judge({ kind }: ObjectChange, shown: ShownChange, survey: Survey, { isBuiltIn }: Request) {
  if (isBuiltIn || survey.isGoodRevision || kind === 'replace-claim') return success({});
  const { ref, healthy, users } = survey;
  return checkDifference({ ...shown, kind: ref.kind, healthy, users: users.map((one) => one.definition) });
}

function nameOwner({ metadata }: KubernetesObject): string | undefined {
  const owner = findOwner(metadata);
  return owner ? `${owner.kind} ${owner.name}` : findManagingTool(metadata);
}

function listRemarks({ name, apply, addsCode, reach }: ObjectSite, users: readonly ObjectUser[]): readonly string[] {
  const controlled = users.filter(({ workload }) => workload.kind !== 'pod');
  const bare = users.flatMap(({ workload }) => (workload.kind === 'pod' ? workload.name : []));
  const isConfigMap = name.startsWith('configmap/');
  const lost = describeEmptyDirs(controlled.flatMap(({ workload }) => workload.pods));
  const loss = lost ? `, which erases ${lost}` : '';
  return [
    ...(apply?.rollout ? [`the pods of ${apply.workload} are replaced${loss}`] : []),
    ...(lost && apply?.scalesDownTo !== undefined ? [`pods are removed${loss}`] : []),
    ...(isConfigMap && (controlled.length > 0 || bare.length === 0)
      ? [`broken pods that use it are replaced${loss}`]
      : []),
    ...(isConfigMap ? bare.map((pod) => `pod ${pod} has no controller, so it is not replaced`) : []),
    ...(addsCode ? ['this change adds an image or text that the pods will run, so it needs two approvers'] : []),
    ...(reach ? [`this change ${reach}, so it needs two approvers`] : []),
  ];
}

function store({ id, name, uid, apply, undo }: ObjectSite, values: Values & { version: string }, request: Request) {
  const stored: StoredChange = {
    atMs: request.now(),
    site: { name, uid, apply, undo },
    ...values,
    isBuiltIn: request.isBuiltIn,
    activates: request.earlier.flatMap((one) =>
      apply?.rollout && one.uid && one.name.startsWith('configmap/') ? one.id : [],
    ),
  };
  return request.memory.update((old) => {
    const recent = Object.entries(old.changes).filter(([, { atMs }]) => stored.atMs - atMs < STORED_MS);
    return { ...old, changes: { ...Object.fromEntries(recent.slice(-MAX_STORED)), [id]: old.changes[id] ?? stored } };
  });
}
