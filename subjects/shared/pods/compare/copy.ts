import type { KubernetesObject } from '@kubernetes/client-node';
import { redactNamed } from '../../../../src/domain/text/redact.js';
import { hideEnvValue, hideValue, type KeyedHash } from '../../../../src/drift/snapshot/keyed-hash.js';
import { isMap } from '../../../../src/kubernetes/fields.js';
import { maskObject } from '../../../../src/kubernetes/mask.js';

/** Annotations that controllers and tools write for their own bookkeeping, or to restart pods. */
const BOOKKEEPING =
  /^(medic|(kubectl|deployment|pv|volume(\.beta)?|autoscaling\.alpha)\.kubernetes\.io|reloader\.stakater\.com)\/|restarted-?at|change-cause|last-applied|sync-timestamp|template\.generation/i;

/** Fields that follow from others. */
const DERIVED = ['clusterIPs', 'timeAdded', 'status'];

/**
 * Returns the form in which an object is stored and compared. It has no status or bookkeeping, and possible secrets
 * are hashed. A ConfigMap's content is kept as it is, so that it can be restored.
 */
export function copyObject(object: KubernetesObject, hash: KeyedHash): KubernetesObject {
  const { data, binaryData, kind, apiVersion, ...rest } = object as Record<string, unknown>;
  return JSON.parse(JSON.stringify({ ...(copyValue(rest, '', hash) as object), data, binaryData }));
}

function copyValue(value: unknown, key: string, hash: KeyedHash): unknown {
  if (typeof value === 'string') return hideSecrets('', value, hash);
  if (Array.isArray(value))
    return key === 'args' || key === 'command' ? copyWords(value, hash) : value.map((one) => copyValue(one, key, hash));
  if (!isMap(value) || /^(selector|matchLabels|nodeSelector)$/.test(key)) return value ?? undefined;
  if (key === 'metadata') return copyMetadata(value, hash);
  if ((key === 'env' || key === 'httpHeaders') && typeof value.value === 'string')
    return { ...value, value: hideEnvValue(String(value.name), value.value, hash) };
  const fields = Object.entries(value).filter(([name]) => !DERIVED.includes(name));
  return Object.fromEntries(fields.map(([name, child]) => [name, copyValue(child, name, hash)]));
}

export const hashIfMasked = (text: string, masked: string, hash: KeyedHash): string =>
  masked === text ? text : hideValue(text, hash, masked);

const hideSecrets = (name: string, text: string, hash: KeyedHash): string =>
  hashIfMasked(text, redactNamed(name, text, []), hash);

const copyWords = (args: readonly string[], hash: KeyedHash): readonly string[] =>
  maskObject({ args }).args.map((masked, at) => hashIfMasked(args[at] ?? '', masked, hash));

function copyMetadata(metadata: NonNullable<KubernetesObject['metadata']>, hash: KeyedHash) {
  const { name, labels, annotations = {}, deletionTimestamp } = metadata;
  // Several tools keep a whole manifest, with its environment, in an annotation.
  const kept = Object.entries(annotations)
    .filter(([key]) => !BOOKKEEPING.test(key))
    .map(([key, text]) => [key, /^\s*[{[]|\n/.test(text) ? hideValue(text, hash) : hideSecrets(key, text, hash)]);
  return { name, labels, deletionTimestamp, ...(kept.length > 0 && { annotations: Object.fromEntries(kept) }) };
}
