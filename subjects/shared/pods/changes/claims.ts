import { setTimeout as pause } from 'node:timers/promises';
import type { KubernetesObject, V1PersistentVolumeClaim, V1Pod } from '@kubernetes/client-node';
import { diffFields } from '../../../../src/kubernetes/fields.js';
import { KubernetesError, listObjects, sendJson } from '../../../../src/kubernetes/objects.js';
import { forbid, type Refusal, reject } from '../../../../src/policy/changes/refusal.js';
import { listClaimNames } from '../compare/references.js';
import { buildPath } from '../observe/objects.js';
import { type ChangeContext, CONFLICT, refuse, writeObject } from '../repair/patch.js';
import { formatObject, getObjectPath, getTypeFields, type ObjectRef, readLive } from './kinds.js';

/** These say which volume a claim asks for. The others could give it an existing volume, or somebody else's data. */
const REPLACEABLE_FIELD = /^spec\.(storageClassName|accessModes|volumeMode|resources\.requests\.storage)\b/;
/** What the controllers note about a claim while they look for its volume. */
const BINDING_NOTE = /^(pv|volume(\.beta)?)\.kubernetes\.io\//;

const DELETION_POLLS = 80;
const DELETION_POLL_MS = 250;

/** A claim that has lost its volume is not pending, and one that a person tied to a volume names it. */
const wasNeverBound = ({ metadata, spec, status }: V1PersistentVolumeClaim): boolean =>
  status?.phase === 'Pending' && !spec?.volumeName && !metadata?.annotations?.['pv.kubernetes.io/bind-completed'];

export function checkReplacement(ref: ObjectRef, claim: KubernetesObject, desired: KubernetesObject): Refusal | null {
  if (ref.kind !== 'persistentvolumeclaim') return reject('only a persistentvolumeclaim can be replaced');
  if (!wasNeverBound(claim)) return forbid(`${formatObject(ref)} has had a volume, which may hold data`);
  const pod = claim.metadata?.ownerReferences?.find(({ kind, controller }) => kind === 'Pod' && controller);
  if (pod)
    return forbid(
      `Kubernetes creates ${formatObject(ref)} from an ephemeral volume of pod ${pod.name}, so the volume's template must change`,
    );
  const barred = diffFields(claim, desired).find(({ path }) => !REPLACEABLE_FIELD.test(path));
  return barred
    ? reject(`${barred.path} must stay as it is: only the storage class, access modes, volume mode and size can change`)
    : null;
}

/**
 * Kubernetes does not finish deleting a claim while a pod that names it has a node, even one that never started or has
 * ended. A pod that sets `nodeName` has one although its claim is not bound.
 *
 * @throws KubernetesError
 */
export async function explainHeldClaim({ client, namespace, signal }: ChangeContext, ref: ObjectRef) {
  const pods = await listObjects<V1Pod>(client, buildPath(namespace, 'pods'), signal);
  const pod = pods.find((one) => one.spec?.nodeName && listClaimNames(one).includes(ref.name));
  return pod
    ? `pod ${pod.metadata?.name} is assigned to a node, so Kubernetes would not delete ${formatObject(ref)} before it. Create a volume that matches the claim, or replace the pod and the claim together`
    : null;
}

/** Leaves out what the server gave the old claim. */
export function toNewClaim({ metadata, spec }: V1PersistentVolumeClaim): KubernetesObject {
  const { name, labels, annotations = {}, ownerReferences } = metadata ?? {};
  const kept = Object.entries(annotations).filter(([key]) => !BINDING_NOTE.test(key));
  const claim: V1PersistentVolumeClaim = {
    ...getTypeFields('persistentvolumeclaim'),
    metadata: { name, labels, annotations: Object.fromEntries(kept), ownerReferences },
    spec,
  };
  return claim;
}

/** Checks that the server would allow both the deletion and the new claim. Throws `KubernetesError`. */
export async function tryReplacement(
  context: ChangeContext,
  ref: ObjectRef,
  claims: { readonly old: KubernetesObject; readonly created: KubernetesObject },
): Promise<void> {
  const dryRun = { ...context, isDryRun: true } as const;
  await deleteClaim(dryRun, ref, claims.old);
  // The server notices that the name is taken only after it has validated and admitted the new claim.
  await writeObject(dryRun, getObjectPath(context.namespace, ref), null, claims.created).catch((error) => {
    if (!(error instanceof KubernetesError) || error.status !== CONFLICT) throw error;
  });
}

/** @throws KubernetesError */
export async function replaceClaim(
  context: ChangeContext,
  ref: ObjectRef,
  claims: { readonly old: KubernetesObject; readonly created: KubernetesObject },
): Promise<void> {
  if (!wasNeverBound(claims.old)) refuse(`${formatObject(ref)} has been given a volume meanwhile`);
  const held = await explainHeldClaim(context, ref);
  if (held) refuse(held);
  await tryReplacement(context, ref, claims);
  await deleteClaim(context, ref, claims.old);
  try {
    // A finalizer keeps the claim until a controller has seen that no pod on a node uses it.
    for (let polls = 0; polls < DELETION_POLLS && (await readLive(context, ref)); polls += 1)
      await pause(DELETION_POLL_MS);
    await writeObject(context, getObjectPath(context.namespace, ref), null, claims.created);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new KubernetesError(`${formatObject(ref)} was deleted, but may not have been created again: ${why}`, null);
  }
}

/** The version is a precondition, so that a claim that is bound at the last moment stays. */
function deleteClaim({ client, namespace, signal, isDryRun }: ChangeContext, ref: ObjectRef, claim: KubernetesObject) {
  const { uid, resourceVersion } = claim.metadata ?? {};
  const body = { preconditions: { uid, resourceVersion }, dryRun: isDryRun ? ['All'] : undefined };
  // The server reads the options from the path if the body does not reach it, as a proxy may cause.
  const path = getObjectPath(namespace, ref) + (isDryRun ? '?dryRun=All' : '');
  return sendJson(client, { method: 'DELETE', path, body, signal });
}
