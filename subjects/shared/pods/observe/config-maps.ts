import { createHash } from 'node:crypto';
import type { V1ConfigMap, V1PodSpec } from '@kubernetes/client-node';
import { toCanonicalJson } from '../../../../src/domain/canonical.js';
import { toOneLine } from '../../../../src/domain/text/plain-text.js';
import { redactNamed } from '../../../../src/domain/text/redact.js';
import { buildHunks } from '../../../../src/drift/compare/hunks.js';
import { formatWorkload } from '../lookup.js';
import type { ConfigChange, ConfigMapUse, Pod } from '../state.js';
import type { ConfigMapContent } from './memory.js';
import { findManagingTool, findOwner, type WorkloadRef } from './objects.js';
import { toMs } from './pod-health.js';

const MAX_CONFIG_MAPS = 10;
const MAX_KEYS = 5;
const MAX_LINES = 5;
const MAX_LINE_LENGTH = 160;
/** The kubelet can take this long to update a mounted ConfigMap in an existing pod. */
const VOLUME_SYNC_MS = 120_000;

export function listConfigMapNames({ volumes = [], containers = [], initContainers = [] }: Partial<V1PodSpec> = {}) {
  const references = [
    ...volumes.flatMap(({ configMap, projected }) => [
      configMap,
      ...(projected?.sources ?? []).map((s) => s.configMap),
    ]),
    ...[...containers, ...initContainers].flatMap(({ env = [], envFrom = [] }) => [
      ...env.map(({ valueFrom }) => valueFrom?.configMapKeyRef),
      ...envFrom.map(({ configMapRef }) => configMapRef),
    ]),
  ];
  return [...new Set(references.flatMap((reference) => reference?.name ?? []))].slice(0, MAX_CONFIG_MAPS);
}

export const getConfigMapKey = (workload: WorkloadRef, name: string): string => `${formatWorkload(workload)}/${name}`;

export function getContent({ data = {}, binaryData = {} }: V1ConfigMap): ConfigMapContent {
  const hash = createHash('sha256').update(toCanonicalJson({ data, binaryData })).digest('hex').slice(0, 12);
  return { hash, data, binaryData };
}

/**
 * Checks whether a ConfigMap's content is known to work. A bad edit does no harm until a pod next starts, so the
 * content counts as working only if a pod started after the last edit and stayed ready. If Medic has no earlier copy of
 * the ConfigMap (`isFirst`), it is enough that all pods are ready.
 */
export function hasRunWell({ metadata }: V1ConfigMap, pods: readonly Pod[], isFirst: boolean): boolean {
  if (isFirst && pods.length > 0 && pods.every(({ health }) => health.kind === 'ready')) return true;
  const editedMs = Math.max(0, ...(metadata?.managedFields ?? []).map(({ time }) => toMs(time)));
  const hasStartedSince = ({ createdAt, containers }: Pod) =>
    toMs(createdAt) > editedMs || toMs(containers[0]?.startedAt) > editedMs + VOLUME_SYNC_MS;
  return editedMs > 0 && pods.some((pod) => pod.health.kind === 'ready' && pod.health.isStable && hasStartedSince(pod));
}

/** Compares a ConfigMap with its last known good content. `object` is `null` if the ConfigMap could not be read. */
export function describeConfigMap(
  name: string,
  object: V1ConfigMap | null,
  good: ConfigMapContent | undefined,
): ConfigMapUse {
  if (!object) return { name, goodHash: good?.hash, changes: [] };
  const content = getContent(object);
  const owner = findOwner(object.metadata);
  return {
    name,
    current: {
      uid: object.metadata?.uid ?? '',
      hash: content.hash,
      managedBy: findManagingTool(object.metadata),
      owner: owner && `${owner.kind} ${owner.name}`,
    },
    goodHash: good?.hash,
    changes: good && good.hash !== content.hash ? listChanges(good, content) : [],
  };
}

function listChanges(good: ConfigMapContent, current: ConfigMapContent): readonly ConfigChange[] {
  const [before, after] = [good, current].map(
    ({ data, binaryData }) => new Map(Object.entries({ ...binaryData, ...data })),
  );
  const keys = new Set([...(before?.keys() ?? []), ...(after?.keys() ?? [])]);
  return [...keys]
    .filter((key) => before?.get(key) !== after?.get(key))
    .slice(0, MAX_KEYS)
    .map((key) => {
      const hunks = buildHunks(toRedactedLines(key, good.data[key]), toRedactedLines(key, current.data[key]));
      const show = (lines: readonly string[]) =>
        lines.slice(0, MAX_LINES).map((one) => toOneLine(one, MAX_LINE_LENGTH));
      return {
        key,
        removed: show(hunks.flatMap((one) => one.healthy)),
        added: show(hunks.flatMap((one) => one.current)),
      };
    });
}

const toRedactedLines = (key: string, value: string | undefined): readonly string[] =>
  value === undefined ? [] : redactNamed(key, value, []).split('\n');
