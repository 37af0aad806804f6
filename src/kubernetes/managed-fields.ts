import type { KubernetesObject, V1ManagedFieldsEntry } from '@kubernetes/client-node';
import type { Difference } from '../domain/drift/comparison.js';
import { instant } from '../domain/ids.js';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import { getChild, isMap, parseFieldPath } from './fields.js';

export type Writer = Pick<Difference, 'changedBy' | 'changedAt'>;

const toMs = ({ time }: V1ManagedFieldsEntry): number => (time ? new Date(time).getTime() : 0);

/**
 * Returns the program that set all of these fields, with the time of its latest write to the object. An empty path is
 * the whole object. Kubernetes records nothing about a field that was removed, and does not say which of several
 * programs set a value first, so nobody is named then.
 */
export function findWriter(object: KubernetesObject, ...paths: readonly string[]): Writer {
  const owners = paths.map((path) => listOwners(object, path));
  const [last, ...others] = owners.flat().sort((a, b) => toMs(b) - toMs(a));
  if (!last || owners.some(({ length }) => length === 0) || others.some(({ manager }) => manager !== last.manager))
    return {};
  return { ...(last.manager && { changedBy: last.manager }), ...(last.time && { changedAt: instant(toMs(last)) }) };
}

function listOwners(object: KubernetesObject, path: string): readonly V1ManagedFieldsEntry[] {
  const keys = path === '' ? [] : parseFieldPath(path);
  if (!keys) return [];
  let owners = (object.metadata?.managedFields ?? []).map((entry) => ({ entry, fields: entry.fieldsV1 as unknown }));
  let value: unknown = object;
  for (const key of keys) {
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
  // The items that are left in a list have their own owners, who need not have removed the others.
  if (Array.isArray(value) && owners.some(({ fields }) => Object.keys(fields ?? {}).length > 0)) return [];
  return owners.map(({ entry }) => entry).filter(({ subresource }) => subresource !== 'status');
}

/** A list item is recorded under its identifying fields, such as `k:{"name":"web"}`. */
const findItem = (fields: unknown, item: unknown): unknown =>
  Object.entries(fields ?? {}).find(([key]) => {
    const identity = key.startsWith('k:') && parseJsonOrUndefined(key.slice(2));
    return isMap(identity) && Object.entries(identity).every(([name, value]) => getChild(item, name) === value);
  })?.[1];
