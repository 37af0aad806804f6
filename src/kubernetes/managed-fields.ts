import type { KubernetesObject, V1ManagedFieldsEntry } from '@kubernetes/client-node';
import type { Difference } from '../domain/drift/comparison.js';
import { instant } from '../domain/ids.js';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import { getChild, isMap, parseFieldPath } from './fields.js';

const toMs = ({ time }: V1ManagedFieldsEntry): number => (time ? new Date(time).getTime() : 0);

/**
 * Returns the program that set a field, or without `path` the one that last wrote the object. The time is that of the
 * program's latest write to the object. Kubernetes records nothing about a field that was removed.
 */
export function findWriter(object: KubernetesObject, path = ''): Pick<Difference, 'changedBy' | 'changedAt'> {
  let owners = (object.metadata?.managedFields ?? [])
    .filter(({ subresource }) => subresource !== 'status')
    .map((entry) => ({ entry, fields: entry.fieldsV1 as unknown }));
  let value: unknown = object;
  for (const key of parseFieldPath(path) ?? []) {
    // A selector, for example, is owned as a whole.
    const isAtomic = owners.every(({ fields }) => isMap(fields) && Object.keys(fields).length === 0);
    if (isAtomic && Object.keys(value ?? {}).length > 0) break;
    const [parent, child] = [value, getChild(value, key)];
    owners = owners
      .map(({ entry, fields }) => ({
        entry,
        fields: Array.isArray(parent) ? findItem(fields, child) : getChild(fields, `f:${key}`),
      }))
      .filter(({ fields }) => fields !== undefined);
    value = child;
  }
  const [last] = owners.map(({ entry }) => entry).sort((a, b) => toMs(b) - toMs(a));
  return { ...(last?.manager && { changedBy: last.manager }), ...(last?.time && { changedAt: instant(toMs(last)) }) };
}

/** A list item is recorded under its identifying fields, such as `k:{"name":"web"}`. */
const findItem = (fields: unknown, item: unknown): unknown =>
  Object.entries(fields ?? {}).find(([key]) => {
    const identity = key.startsWith('k:') && parseJsonOrUndefined(key.slice(2));
    return isMap(identity) && Object.entries(identity).every(([name, value]) => getChild(item, name) === value);
  })?.[1];
