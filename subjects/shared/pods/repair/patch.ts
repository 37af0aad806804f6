import { isDeepStrictEqual } from 'node:util';
import type { KubernetesObject, V1ObjectMeta } from '@kubernetes/client-node';
import { getChild, isMap } from '../../../../src/kubernetes/fields.js';
import { getObject, KubernetesError, sendJson } from '../../../../src/kubernetes/objects.js';
import { type HttpResult, noResponse } from '../../../../src/subject/observer.js';
import type { PodMemoryStore } from '../observe/memory.js';
import type { Namespace } from '../observe/objects.js';
import type { Workload } from '../state.js';

export interface ChangeContext extends Namespace {
  readonly memory: PodMemoryStore;
  readonly now: () => number;
  readonly signal?: AbortSignal;
  /** If set, the server checks each write and stores nothing. */
  readonly isDryRun?: true;
}

export interface RepairContext extends ChangeContext {
  readonly workload: Workload;
}

export type PodRef = Required<Pick<V1ObjectMeta, 'name' | 'uid'>>;

export const FORBIDDEN = 403;
export const CONFLICT = 409;

export async function readExpected<T extends { metadata?: V1ObjectMeta }>(
  context: RepairContext,
  path: string,
  uid: string,
) {
  const object = await getObject<T>(context.client, path, context.signal);
  if (object.metadata?.uid !== uid) refuse(`${object.metadata?.name} has been deleted and created again`);
  return object;
}

/** Lists the operations of a JSON patch. They contain no value that stays the same, since it could be a secret. */
export function toJsonPatch(before: unknown, after: unknown, path = ''): readonly object[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (after === undefined) return [{ op: 'remove', path }];
  if (isMap(before) && isMap(after))
    return Object.keys({ ...before, ...after }).flatMap((key) =>
      toJsonPatch(
        getChild(before, key),
        getChild(after, key),
        `${path}/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`,
      ),
    );
  if (!Array.isArray(before) || !Array.isArray(after))
    return [{ op: before === undefined ? 'add' : 'replace', path, value: after }];
  if (before.length === after.length)
    return before.flatMap((item, at) => toJsonPatch(item, after[at], `${path}/${at}`));
  const isAdded = after.length > before.length;
  const at = (isAdded ? after : before).findIndex((_, index) => !isDeepStrictEqual(before[index], after[index]));
  const next = isAdded ? before.toSpliced(at, 0, after[at]) : before.toSpliced(at, 1);
  const [from, to] = isAdded ? [undefined, after[at]] : [before[at], undefined];
  return [...toJsonPatch(from, to, `${path}/${at}`), ...toJsonPatch(next, after, path)];
}

/**
 * Turns `read` into `desired`, only if the object has not changed since it was read, or creates it. For a workload, this
 * compares `generation`, which counts only changes to the spec. Comparing `resourceVersion` would fail too often, because
 * controllers constantly update a workload's status.
 */
export async function writeObject(
  { client, signal, isDryRun }: ChangeContext,
  path: string,
  read: KubernetesObject | null,
  desired: KubernetesObject,
): Promise<KubernetesObject> {
  const query = `?fieldManager=medic&fieldValidation=Strict${isDryRun ? '&dryRun=All' : ''}`;
  const fields = ['uid', read?.metadata?.generation === undefined ? 'resourceVersion' : 'generation'] as const;
  const tests = fields.map((field) => ({ op: 'test', path: `/metadata/${field}`, value: read?.metadata?.[field] }));
  const request = read
    ? ({ method: 'PATCH', path: path + query, body: [...tests, ...toJsonPatch(read, desired)] } as const)
    : ({ method: 'POST', path: path.replace(/\/[^/]+$/, query), body: desired } as const);
  return sendJson<KubernetesObject>(client, { ...request, signal }).catch(({ message, status }: KubernetesError) => {
    // If the server cannot decode an object or rejects a part of it, it quotes all of that, with any secrets.
    const shown = message
      .replace(/(value: )[\w .&*[\]]*\{.*/, '$1(not shown)')
      .replace(/"(\{|map\[).*/, 'a field is unknown or has the wrong type');
    throw new KubernetesError(shown, status);
  });
}

export function refuse(why: string): never {
  throw new KubernetesError(`nothing was changed: ${why}`, CONFLICT);
}

/** A status of `null` means that a write may or may not have reached the server. */
export async function toResponse(report: Promise<readonly string[]>): Promise<HttpResult> {
  try {
    return { status: 200, body: (await report).join('; '), node: null };
  } catch (error) {
    if (!(error instanceof KubernetesError)) throw error;
    // A server error, such as a timeout, does not show that the write failed.
    const isUncertain = error.status === null || error.status >= 500;
    if (isUncertain) return noResponse(error.message);
    return { status: error.status, body: error.message.replace(/^HTTP \d+: /, ''), node: null };
  }
}
