import type { V1LabelSelector, V1Pod } from '@kubernetes/client-node';
import { buildKindPath, type Kind, resolveKind } from '../../kubernetes/kinds.js';
import { describeFailure, getObject, KubernetesError, listObjects } from '../../kubernetes/objects.js';
import type { KubectlRead } from './parse.js';
import { isVisible, type KubernetesObject, type Reader, readTable } from './read.js';
import { formatKubernetesTable } from './table.js';

/** The objects of one kind that a command names. */
export interface Selection extends Pick<KubectlRead, 'options'> {
  readonly kind: Kind;
  readonly name?: string;
  /** Omitted for all namespaces. */
  readonly namespace?: string;
}

export const NONE = 'No resources found';

export const toQuery = (values: Readonly<Record<string, string | undefined>>): URLSearchParams =>
  new URLSearchParams(
    Object.entries(values).flatMap(([key, value]): [string, string][] => (value ? [[key, value]] : [])),
  );

export function buildPath({ kind, namespace, name, options }: Selection): string {
  const path = buildKindPath({ ...kind, isNamespaced: namespace !== undefined }, namespace ?? '', name);
  return `${path}?${toQuery({ labelSelector: options.selector, fieldSelector: options['field-selector'] })}`;
}

/** Returns the objects that are in scope, unmasked. */
export async function readObjects<T extends KubernetesObject>(reader: Reader, selection: Selection): Promise<T[]> {
  const { client, signal } = reader;
  const path = buildPath(selection);
  const found = selection.name
    ? [await getObject<T>(client, path, signal)]
    : await listObjects<T>(client, path, signal);
  return found
    .filter((object) => isVisible(reader, object))
    .map((object) => ({ kind: selection.kind.kind, ...object }));
}

export async function showTable(
  reader: Reader,
  path: string,
  { limit, sortBy }: { limit?: number; sortBy?: string } = {},
) {
  const { answer, table } = await readTable(reader, path, { hasPodLabels: true, sortBy });
  if (!table && answer.status !== 200) throw new KubernetesError(describeFailure(answer), answer.status);
  if (!table) return answer.body;
  return table.rows.length === 0 && !table.next ? NONE : formatKubernetesTable(table, limit, sortBy !== undefined);
}

/** A Service's selector is a plain mapping. */
export function formatSelector({ matchLabels, matchExpressions = [], ...plain }: V1LabelSelector = {}): string {
  const sets = matchExpressions.map(({ key, operator, values }) =>
    values ? `${key} ${operator.toLowerCase()} (${values.join()})` : `${operator === 'Exists' ? '' : '!'}${key}`,
  );
  return [...Object.entries(matchLabels ?? plain).map((pair) => pair.join('=')), ...sets].join();
}

export type PodOwner = KubernetesObject & { readonly spec?: { readonly selector?: V1LabelSelector } };

export const isPodReady = ({ status }: V1Pod): boolean =>
  status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') === true;

export async function listSelectedPods(reader: Reader, { metadata, spec }: PodOwner): Promise<V1Pod[]> {
  const selector = formatSelector(spec?.selector);
  if (!selector) throw new KubernetesError(`${metadata?.name} selects no pods`, 400);
  const kind = await resolveKind(reader.client, 'pods', reader.signal);
  return readObjects<V1Pod>(reader, { kind, namespace: metadata?.namespace, options: { selector } });
}
