import { isDeepStrictEqual } from 'node:util';
import type { KubernetesObject } from '@kubernetes/client-node';
import type { FieldEdit, ObjectChange } from '../../../../src/domain/changes/change.js';
import { failure, type Result, success } from '../../../../src/domain/result.js';
import { parseJsonOrUndefined } from '../../../../src/domain/text/json.js';
import { hasHiddenValue, type KeyedHash } from '../../../../src/drift/snapshot/keyed-hash.js';
import { getField, parseFieldPath, setField } from '../../../../src/kubernetes/fields.js';
import { maskObject } from '../../../../src/kubernetes/mask.js';
import { copyObject } from '../compare/copy.js';
import type { Revision } from '../observe/revisions.js';
import { applyEdits, listEdits } from './edits.js';
import { getTypeFields, type ObjectRef } from './kinds.js';
import { isClean, toLines } from './show.js';

const RESTARTED_AT = 'spec.template.metadata.annotations[kubectl.kubernetes.io/restartedAt]';

export interface KnownVersions {
  readonly ref: ObjectRef;
  readonly current: KubernetesObject | null;
  readonly healthy?: KubernetesObject;
  readonly hash: KeyedHash;
  readonly secrets: readonly string[];
  readonly isAutoscaled: boolean;
  /** The revision to which a `roll-back` leads, if Kubernetes has it. */
  readonly revision?: Revision;
  readonly nowMs: number;
}

/** Returns the object as a change asks for it, or why the change is wrong as written. */
export function buildDesired(change: ObjectChange, known: KnownVersions): Result<KubernetesObject> {
  const { current, ref } = known;
  if (change.kind === 'restore-object') return restore(change.fields ?? [], known);
  if (!current) return failure('the object does not exist');
  switch (change.kind) {
    case 'scale':
      return ref.kind === 'deployment' || ref.kind === 'statefulset'
        ? success(setField(current, 'spec.replicas', change.replicas))
        : failure('only a Deployment or StatefulSet can be scaled');
    case 'restart-rollout':
      if (getField(current, 'spec.paused') || getField(current, 'spec.updateStrategy.type') === 'OnDelete')
        return failure('the workload is paused or has the strategy OnDelete, so it would replace no pod');
      return getField(current, 'spec.template')
        ? success(setField(current, RESTARTED_AT, new Date(known.nowMs).toISOString()))
        : failure('only a workload can be restarted');
    case 'roll-back':
      return known.revision
        ? success(setField(current, 'spec.template', known.revision.template))
        : failure(`Kubernetes has no ${change.revision ? `revision ${change.revision}` : 'revision that was healthy'}`);
    case 'patch-object':
    case 'replace-claim':
      return change.edits.reduce<Result<KubernetesObject>>(
        (result, edit) => (result.ok ? applyEdit(result.value, edit, known) : result),
        success(current),
      );
  }
}

const TEXT_FIELD = /^data\b|\.value$|\.(labels|annotations|selector|nodeSelector|args|command)[.[]/;

/** A value may be secret only because of its name or the argument before it, so those count as part of it. */
function holdsSecret(object: KubernetesObject, field: string, { hash, secrets }: KnownVersions): boolean {
  const [root, ...keys] = parseFieldPath(field) ?? [];
  const last = keys.findIndex(
    (key, at) => /^(args|command)$/.test(key) || /^(env|httpHeaders)$/.test(keys[at - 1] ?? ''),
  );
  const path = [root, ...keys.slice(0, last < 0 ? undefined : last + 1).map((key) => `[${key}]`)].join('');
  const [value, masked, copy] = [object, maskObject(object), copyObject(object, hash)].map((one) =>
    getField(one, path),
  );
  return (
    !isDeepStrictEqual(value, masked) || hasHiddenValue(copy ?? null) || !isClean(toLines(value).join('\n'), secrets)
  );
}

function applyEdit(
  object: KubernetesObject,
  { field, value, old }: FieldEdit,
  known: KnownVersions,
): Result<KubernetesObject> {
  if (!parseFieldPath(field)) return failure(`${field} is not a path such as spec.template.spec.containers[web].image`);
  const isPartOfFile = known.ref.kind === 'configmap' && old !== undefined;
  // The answer must not depend on the new value, or it would tell a right guess from a wrong one.
  if (!isPartOfFile && holdsSecret(object, field, known))
    return failure(`${field} may hold a secret: change a field beside it, or other lines of a ConfigMap with \`old\``);
  if (old === undefined) {
    const parsed = parseJsonOrUndefined(value);
    const isText = parsed === undefined || (TEXT_FIELD.test(field) && parsed !== null && typeof parsed !== 'string');
    return success(setField(object, field, isText ? value : (parsed ?? undefined)));
  }
  // Matching against the masked text as well keeps `old` from testing a guess at a secret.
  const [parts = [], visible = []] = [object, maskObject(object)].map((one) =>
    `\n${getField(one, field)}\n`.split(`\n${old}\n`),
  );
  return parts.length === 2 && visible.length === 2 && isClean(old, known.secrets)
    ? success(setField(object, field, parts.join(value === '' ? '\n' : `\n${value}\n`).slice(1, -1)))
    : failure(`\`old\` must be whole lines that occur exactly once in ${field}`);
}

const isWithin = (path: string, outer: string): boolean =>
  parseFieldPath(outer)?.every((key, at) => parseFieldPath(path)?.[at] === key) ?? false;

const RESTORED_FIELD = /^(data|binaryData|spec(?!\.(clusterIP|ipFamil)))/;

function restore(fields: readonly string[], known: KnownVersions): Result<KubernetesObject> {
  const { ref, current, healthy, hash, isAutoscaled } = known;
  if (!healthy) return failure('Medic has no healthy copy of the object');
  if (!current) return recreate(ref, healthy);
  const isWanted = (path: string) =>
    fields.length > 0
      ? fields.some((field) => isWithin(path, field) || isWithin(field, path))
      : RESTORED_FIELD.test(path) && !(isAutoscaled && path === 'spec.replicas');
  const edits = listEdits(copyObject(current, hash), healthy).filter(({ path }) => isWanted(path));
  const lost = edits.find(({ after }) => hasHiddenValue(after));
  return lost
    ? failure(`${lost.path} may hold a secret, which Medic does not store: use roll-back, or name other \`fields\``)
    : success(applyEdits(current, edits));
}

function recreate({ kind, name }: ObjectRef, healthy: KubernetesObject): Result<KubernetesObject> {
  const { labels, annotations } = healthy.metadata ?? {};
  if (kind !== 'service' && kind !== 'configmap') return failure('only a Service or ConfigMap can be created again');
  // A Service keeps its address, which its clients may have cached.
  const object = { ...getTypeFields(kind), ...healthy, metadata: { name, labels, annotations } };
  return hasHiddenValue(object) ? failure('its healthy copy lacks a value that may be secret') : success(object);
}
