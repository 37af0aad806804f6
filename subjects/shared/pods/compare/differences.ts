import type { KubernetesObject } from '@kubernetes/client-node';
import type { Comparison, Difference } from '../../../../src/domain/drift/comparison.js';
import { MASK, truncateText } from '../../../../src/domain/text/plain-text.js';
import { buildHunks } from '../../../../src/drift/compare/hunks.js';
import { hasHiddenValue } from '../../../../src/drift/snapshot/keyed-hash.js';
import { redactLines, withoutDigest } from '../../../../src/drift/snapshot/secrets.js';
import { diffFields, type FieldChange, getField, parseFieldPath } from '../../../../src/kubernetes/fields.js';
import { findWriter } from '../../../../src/kubernetes/managed-fields.js';
import { maskValue, maskVariables } from '../../../../src/kubernetes/mask.js';
import type { ObjectSnapshot } from '../observe/memory.js';
import { getKind, getScaled, LISTED_KINDS, type ObjectReading } from './read.js';

const MAX_VALUE_CHARS = 600;

/** Lists how a reading differs from an earlier one. The latest edits come first, and their effects and labels last. */
export function listDifferences(before: ObjectSnapshot, reading: ObjectReading): readonly Difference[] {
  const rank = ({ name }: Difference) => (name.startsWith('endpoints/') ? 1 : / metadata\.(?!del)/.test(name) ? 2 : 0);
  return Object.keys(reading.objects)
    .flatMap((name) => compareObject(name, before, reading) ?? [])
    .sort((a, b) => rank(a) - rank(b) || (b.changedAt ?? reading.at).localeCompare(a.changedAt ?? reading.at));
}

/** Returns `null` if either side is unknown. */
export function compareObject(name: string, before: ObjectSnapshot, reading: ObjectReading): Difference[] | null {
  const upstream = reading.upstreams[name] ?? before.upstreams?.[name];
  const wasAbsent = !(name in before.objects) && !upstream && wasListed(getKind(name), before);
  const [old, current] = [wasAbsent ? null : before.objects[name], reading.objects[name]];
  if (old === undefined || current === undefined) return null;
  const live = reading.live.get(name) ?? {};
  const common = { kind: 'object', basis: 'snapshot', ...(upstream && { upstream }) } as const;
  if (!old || !current) {
    const describe = (one: KubernetesObject | null) => one && (show(getField(one, 'spec')) ?? 'present');
    const values = { healthy: describe(old), current: describe(current) };
    return old === current ? [] : [{ ...common, name, ...values, ...findWriter(live, '') }];
  }
  return listFieldChanges(name, old, reading)
    .filter((one) => before.keyId === reading.keyId || show(one.before) !== show(one.after) || !hasHiddenValue(one))
    .map((one) => ({ ...common, name: `${name} ${one.path}`, ...showChange(one), ...findWriter(live, one.path) }));
}

const wasListed = (kind: string, { at, unread = {} }: ObjectSnapshot): boolean =>
  at !== undefined && LISTED_KINDS.includes(kind) && !unread[kind] && !unread[`further ${kind} objects`];

/** Leaves out an autoscaler's own scaling. A copy without metadata says nothing about labels or annotations. */
export function listFieldChanges(name: string, old: KubernetesObject, reading: ObjectReading): readonly FieldChange[] {
  return diffFields(old, reading.objects[name] ?? {}).filter(({ path, after }) => {
    if (path !== 'spec.replicas') return old.metadata !== undefined || !/^(metadata|immutable)/.test(path);
    const { changedBy } = findWriter(reading.live.get(name) ?? {}, path);
    if (changedBy) return !/^(kube-controller-manager|k3s|keda|vpa-recommender)/.test(changedBy);
    const hasAutoscaler = [...reading.live].some(
      ([other, one]) => one && getKind(other) === 'horizontalpodautoscaler' && getScaled(one) === name,
    );
    return after === 0 || !hasAutoscaler;
  });
}

function show(value: unknown): string | null {
  if (value === undefined) return null;
  const json = () => JSON.stringify(value, (_, one: unknown) => (typeof one === 'string' ? withoutDigest(one) : one));
  return truncateText(typeof value === 'string' ? withoutDigest(value) : json(), MAX_VALUE_CHARS);
}

function showChange({ path, before, after }: FieldChange): Pick<Difference, 'healthy' | 'current' | 'hunks'> {
  const [section, key = ''] = parseFieldPath(path) ?? [];
  if (section !== 'data' && section !== 'binaryData') return { healthy: show(before), current: show(after) };
  const [old = null, current = null] = [before, after].map((value) => {
    if (typeof value !== 'string') return null;
    const text = withoutDigest(value);
    if (section === 'binaryData') return [`${Buffer.byteLength(text, 'base64')} bytes`];
    const redacted = maskValue(key, text);
    return (redacted !== MASK && text.trim().includes('\n') && redactLines(text, [])) || redacted.split('\n');
  });
  const isFile = [old, current].some((lines) => lines && lines.length > 1);
  const describe = (lines: readonly string[] | null) => lines && show(isFile ? `${lines.length} lines` : lines.join());
  const hunks = buildHunks(old, current).map(({ revert, ...hunk }) => ({
    ...hunk,
    healthy: hunk.healthy.map(maskVariables),
    current: hunk.current.map(maskVariables),
  }));
  return { healthy: describe(old), current: describe(current), ...(isFile && { hunks }) };
}

export function listNotChecked(before: ObjectSnapshot, reading: ObjectReading): Comparison['notChecked'] {
  const earlier = Object.keys(before.unread ?? {}).map((what) => [what, 'it is not in the snapshot'] as const);
  const hasNewKey = before.keyId !== undefined && before.keyId !== reading.keyId;
  return [
    ...[...new Map([...earlier, ...Object.entries(reading.unread)])].map(([what, why]) => ({ what, why })),
    ...(hasNewKey ? [{ what: 'redacted values', why: 'the key for their hashes has changed' }] : []),
  ];
}
