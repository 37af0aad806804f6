import { createHash } from 'node:crypto';
import type { KubernetesObject } from '@kubernetes/client-node';
import { toCanonicalJson } from '../../../../src/domain/canonical.js';
import { diffFields, getField, setField } from '../../../../src/kubernetes/fields.js';
import type { StoredEdit } from '../observe/memory.js';

/** What the API server and controllers write by themselves. A step neither shows, checks nor rolls back these. */
const SERVER_FIELDS = [
  'status',
  'metadata.annotations[deployment.kubernetes.io/revision]',
  'metadata.annotations[deprecated.daemonset.template.generation]',
  'spec.healthCheckNodePort',
];

function getContent({ metadata, ...object }: KubernetesObject): object {
  const { labels, annotations = {}, ownerReferences, finalizers } = metadata ?? {};
  const content = { ...object, metadata: { labels, annotations, ownerReferences, finalizers } };
  return SERVER_FIELDS.reduce((rest, path) => setField(rest, path, undefined), content);
}

export const hashValue = (value: unknown): string =>
  createHash('sha256').update(toCanonicalJson(value)).digest('hex').slice(0, 16);

/** An autoscaler may change the number of replicas at any time, which is no reason to ask again. */
export const getVersion = (object: KubernetesObject | null): string =>
  object ? hashValue([object.metadata?.uid, setField(getContent(object), 'spec.replicas', undefined)]) : 'absent';

const getParent = (path: string): string => path.replace(/\[[^\]]+\]$|\.[\w-]+$/, '');

export const listEdits = (before: KubernetesObject, after: KubernetesObject): readonly StoredEdit[] =>
  diffFields(getContent(before), getContent(after)).map((field) => {
    const list = getField(field.after === undefined ? before : after, getParent(field.path));
    return Array.isArray(list) ? { ...field, index: list.indexOf(field.after ?? field.before) } : field;
  });

/** A list item returns to its position, because the order of variables and init containers matters. */
export const applyEdits = <T>(object: T, edits: readonly StoredEdit[]): T =>
  edits.reduce((old, { path, after, index }) => {
    const edited = setField(old, path, after);
    const list = getField(edited, getParent(path));
    if (index === undefined || after === undefined || !Array.isArray(list)) return edited;
    return setField(edited, getParent(path), list.filter((item) => item !== after).toSpliced(index, 0, after));
  }, object);

export const reverseEdits = (edits: readonly StoredEdit[]): readonly StoredEdit[] =>
  edits.map((edit) => ({ ...edit, before: edit.after, after: edit.before }));

export const hasValues = (object: unknown, edits: readonly StoredEdit[], side: 'before' | 'after'): boolean =>
  edits.every((edit) => diffFields(getField(object, edit.path), edit[side]).length === 0);
