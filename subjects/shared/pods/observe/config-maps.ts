import { createHash } from 'node:crypto';
import type { V1ConfigMap, V1PodSpec } from '@kubernetes/client-node';
import { toCanonicalJson } from '../../../../src/domain/canonical.js';
import { toOneLine } from '../../../../src/domain/text/plain-text.js';
import { redactNamed } from '../../../../src/domain/text/redact.js';
import { buildHunks } from '../../../../src/drift/compare/hunks.js';
import { formatWorkload } from '../lookup.js';
import type { ConfigChange, ConfigMapUse } from '../state.js';
import { type ConfigMapContent, getHealthyObject, type PodMemory } from './memory.js';
import { findManagingTool, findOwner, type WorkloadRef } from './objects.js';

const MAX_KEYS = 5;
const MAX_LINES = 5;
const MAX_LINE_LENGTH = 160;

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
  return [...new Set(references.flatMap((reference) => reference?.name ?? []))];
}

export const getConfigMapKey = (workload: WorkloadRef, name: string): string => `${formatWorkload(workload)}/${name}`;

export function getContent({ data = {}, binaryData = {} }: V1ConfigMap): ConfigMapContent {
  const hash = createHash('sha256').update(toCanonicalJson({ data, binaryData })).digest('hex').slice(0, 12);
  return { hash, data, binaryData };
}

export function getGoodContent(memory: PodMemory, workload: WorkloadRef, name: string): ConfigMapContent | undefined {
  const copy = getHealthyObject(memory, formatWorkload(workload), `configmap/${name}`);
  return copy && getContent(copy);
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
