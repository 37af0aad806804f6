import type { V1ControllerRevision, V1EnvVar, V1PodTemplateSpec, V1ReplicaSet } from '@kubernetes/client-node';
import { toOneLine } from '../../../../src/domain/text/plain-text.js';
import { redact } from '../../../../src/domain/text/redact.js';
import { listObjects } from '../../../../src/kubernetes/objects.js';
import type { Pod, TemplateChange, Workload } from '../state.js';
import { buildPath, formatSelector, type Namespace, type WorkloadObject } from './objects.js';

/** A pod template that Kubernetes keeps in a workload's history. */
export interface Revision {
  readonly name: string;
  /** A template that returns keeps its revision's name and time, and gets a new number. */
  readonly number: number;
  readonly createdAtMs: number;
  /** Only a ReplicaSet says that it has had another number. */
  readonly wasRenumbered: boolean;
  readonly template: V1PodTemplateSpec;
}

export interface RevisionHistory {
  /** Newest first. */
  readonly all: readonly Revision[];
  /** The name of the revision that new pods get. Omitted while the controller has not seen the latest change. */
  readonly current?: string;
}

/** Reads the ControllerRevisions of a StatefulSet or DaemonSet, or the ReplicaSets of a Deployment. */
export async function readRevisions(
  { client, namespace }: Namespace,
  { kind, object }: { readonly kind: Workload['kind']; readonly object: WorkloadObject },
  signal?: AbortSignal,
): Promise<RevisionHistory> {
  const list = buildPath(namespace, kind === 'deployment' ? 'replicasets' : 'controllerrevisions');
  const path = `${list}?${formatSelector(object.spec?.selector)}`;
  const owned = (await listObjects<V1ControllerRevision & V1ReplicaSet>(client, path, signal)).filter(({ metadata }) =>
    metadata?.ownerReferences?.some(({ uid }) => uid === object.metadata?.uid),
  );
  const getNumber = ({ revision, metadata }: V1ControllerRevision) =>
    revision ?? Number(metadata?.annotations?.['deployment.kubernetes.io/revision'] ?? 0);
  const all = owned
    .sort((a, b) => getNumber(b) - getNumber(a))
    .map((one) => ({
      name: one.metadata?.name ?? '',
      number: getNumber(one),
      createdAtMs: new Date(one.metadata?.creationTimestamp ?? 0).getTime(),
      wasRenumbered: one.metadata?.annotations?.['deployment.kubernetes.io/revision-history'] !== undefined,
      template: extractTemplate(one),
    }));
  const isObserved = object.status?.observedGeneration === object.metadata?.generation;
  return { all, current: isObserved ? (object.status?.updateRevision ?? all[0]?.name) : undefined };
}

/** Returns a revision's pod template without the fields that the controllers add. */
function extractTemplate({ data, spec }: V1ControllerRevision & V1ReplicaSet): V1PodTemplateSpec {
  const stored = (data as V1ReplicaSet | undefined)?.spec ?? spec;
  const { $patch: _patch, ...template } = (stored?.template ?? {}) as V1PodTemplateSpec & { $patch?: string };
  const { 'pod-template-hash': _hash, ...labels } = template.metadata?.labels ?? {};
  return { ...template, metadata: { ...template.metadata, labels } };
}

/**
 * Chooses the last healthy revision. In order of preference, that is:
 * - the newest revision with a pod that has stayed ready
 * - the revision that Medic previously recorded as healthy (`remembered`)
 * - the newest revision, other than the current one, with a ready pod
 */
export function chooseGoodRevision(
  { all, current }: RevisionHistory,
  pods: readonly Pod[],
  remembered: string | undefined,
): string | undefined {
  const ready = pods.filter(({ health }) => health.kind === 'ready' && !health.hasJustRestarted);
  const stable = ready.filter(({ health }) => health.kind === 'ready' && health.isStable);
  const findNewest = (among: readonly Pod[]) => all.find(({ name }) => among.some((pod) => pod.revision === name));
  const older = ready.filter(({ revision }) => revision !== current);
  return (findNewest(stable) ?? all.find(({ name }) => name === remembered) ?? findNewest(older))?.name;
}

const MAX_CHANGES = 20;
const MAX_VALUE_LENGTH = 120;
/** Matches the path of an environment variable or of a probe's HTTP header. */
const HIDDEN_ENTRY = /\.(env|httpHeaders)\[[^\]]*\]$/;

/** Lists the fields that differ between two pod templates. The values of environment variables are left out. */
export function diffTemplates(before: V1PodTemplateSpec, after: V1PodTemplateSpec): readonly TemplateChange[] {
  const [old, current] = [new Map(flatten(before, '')), new Map(flatten(after, ''))];
  const paths = [...new Set([...old.keys(), ...current.keys()])].filter((path) => old.get(path) !== current.get(path));
  const isMetadata = (path: string) => Number(path.startsWith('metadata.'));
  return paths
    .sort((a, b) => isMetadata(a) - isMetadata(b))
    .slice(0, MAX_CHANGES)
    .map((path) => {
      const show = (value = 'unset') => toOneLine(redact(value, { known: [] }).text, MAX_VALUE_LENGTH);
      const isHidden = HIDDEN_ENTRY.test(path);
      const references = listReferences(path, current.get(path)).filter(
        (name) => !listReferences(path, old.get(path)).includes(name),
      );
      return {
        path,
        references,
        text: `${path} ${isHidden ? 'changed' : `${show(old.get(path))} -> ${show(current.get(path))}`}`,
      };
    });
}

function listReferences(path: string, value: string | undefined): readonly string[] {
  if (value === undefined) return [];
  if (!HIDDEN_ENTRY.test(path)) return /(?<!\])\.name$|Name$|\.(image|key|path)$/.test(path) ? [value] : [];
  const { secretKeyRef, configMapKeyRef } = (JSON.parse(value) as V1EnvVar).valueFrom ?? {};
  return [secretKeyRef, configMapKeyRef].flatMap((one) => (one?.name ? [one.name, one.key] : []));
}

/** Flattens an object into `[path, value]` pairs. A list entry is keyed by its mount path, name or index. */
function flatten(value: unknown, path: string): readonly (readonly [string, string])[] {
  if (value === null || value === undefined) return [];
  if (typeof value !== 'object') return [[path, String(value)]];
  if (HIDDEN_ENTRY.test(path)) return [[path, JSON.stringify(value)]];
  if (!Array.isArray(value))
    return Object.entries(value).flatMap(([key, entry]) => flatten(entry, path ? `${path}.${key}` : key));
  if (value.every((entry) => typeof entry !== 'object')) return [[path, value.join(' ')]];
  return value.flatMap((entry, at) => flatten(entry, `${path}[${entry.mountPath ?? entry.name ?? at}]`));
}
