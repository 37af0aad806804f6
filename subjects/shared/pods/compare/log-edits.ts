import { isDeepStrictEqual } from 'node:util';
import { type Difference, parseObjectFact } from '../../../../src/domain/drift/comparison.js';
import { type Instant, msBetween } from '../../../../src/domain/ids.js';
import { listNames } from '../../../../src/drift/seen/describe-edits.js';
import type { LogSeen, SeenChange } from '../../../../src/evidence/seen-changes.js';
import { diffFields, parseFieldPath } from '../../../../src/kubernetes/fields.js';
import { findWriter, type Writer } from '../../../../src/kubernetes/managed-fields.js';
import type { ObjectSnapshot, PodMemoryStore } from '../observe/memory.js';
import { findManagingTool } from '../observe/objects.js';
import { compareObject } from './differences.js';
import { getKind, type ObjectReading } from './read.js';

/** These follow from where the pods run. */
const FOLLOWING_KINDS = ['node', 'endpoints', 'persistentvolumeclaim'];
/** A routine reading can be this much older than its time. */
const STALE_MS = 35_000;
const MAX_VALUE_CHARS = 40;

/** Logs how a workload's objects differ from the reading before. Changes to its pod template are logged as rollouts. */
export async function logEdits(
  { logSeen, memory }: { readonly logSeen?: LogSeen; readonly memory: PodMemoryStore },
  workload: string,
  reading: ObjectReading,
): Promise<void> {
  const [healthy, edited] = [memory.current().snapshots[workload], memory.current().edited[workload]];
  if (!logSeen || !healthy || reading.at < (edited?.at ?? '')) return;
  const at = edited && edited.at > (healthy.at ?? '') ? edited.at : healthy.at;
  const before = { ...healthy, objects: { ...healthy.objects, ...edited?.objects } };
  const changed = Object.keys(reading.objects)
    .filter(
      (name) => !FOLLOWING_KINDS.includes(getKind(name)) && !(reading.upstreams[name] ?? before.upstreams?.[name]),
    )
    .map((name) => ({
      name,
      changes: [...listEdit(name, before, reading, at), ...listUpgrade(name, before, reading, at)],
    }))
    .filter(({ changes }) => changes.length > 0);
  if (changed.length === 0 || !(await logSeen(changed.flatMap(({ changes }) => changes)))) return;
  const latest = {
    ...edited?.objects,
    ...Object.fromEntries(changed.map(({ name }) => [name, reading.objects[name] ?? null])),
  };
  const differing = Object.entries(latest).filter(
    ([name, copy]) => name in reading.objects && !isDeepStrictEqual(copy, healthy.objects[name]),
  );
  const next = { at: reading.at, objects: Object.fromEntries(differing) };
  // A full disk must not fail the comparison. The next reading finds the same edits, which are logged only once.
  await memory.update((old) => ({ ...old, edited: { ...old.edited, [workload]: next } })).catch(() => {});
}

function listEdit(name: string, before: ObjectSnapshot, reading: ObjectReading, since?: Instant): SeenChange[] {
  const differences = (compareObject(name, before, reading) ?? []).filter(
    (one) => !/^(metadata|spec\.template)\b/.test(getField(one)),
  );
  // Kustomize gives each version of a ConfigMap a new name, and removes the old one.
  if (differences.length === 0 || (!reading.used.has(name) && /^(configmap|secret)\//.test(name))) return [];
  const live = reading.live.get(name) ?? {};
  const { uid, generation, resourceVersion } = live.metadata ?? {};
  const summary = `${name} ${describe(name, differences)}`;
  const version = uid ? `${uid} ${generation ?? resourceVersion}` : since;
  const time = findTime(findWriter(live, ...differences.map(getField)), reading, since);
  return [{ ...time, key: `${version} ${summary}`, kind: 'edit', summary, series: name }];
}

const getField = ({ name }: Difference): string => parseObjectFact(name).field ?? '';

/** Only the keys of a ConfigMap are named, because any of its values may be a secret. */
function describe(name: string, differences: readonly Difference[]): string {
  const whole = differences.find((one) => getField(one) === '');
  if (whole) return whole.current === null ? 'was deleted' : 'was created';
  if (getKind(name) === 'secret') return 'was edited';
  const fields = differences.map((one) => {
    const field = getField(one);
    if (getKind(name) === 'configmap') return parseFieldPath(field)?.at(-1) ?? field;
    const values = [one.healthy, one.current].map((value) => value ?? 'unset');
    return values.every(({ length }) => length <= MAX_VALUE_CHARS) ? `${field} ${values.join(' -> ')}` : field;
  });
  return `was edited: ${listNames(fields)}`;
}

function findTime(
  { changedAt, changedBy }: Writer,
  reading: ObjectReading,
  since: Instant | undefined,
): Pick<SeenChange, 'at' | 'notBefore' | 'changedBy'> {
  return changedAt && (!since || msBetween(since, changedAt) >= -STALE_MS)
    ? { at: changedAt, changedBy }
    : { at: reading.at, notBefore: since };
}

/** Helm keeps its history in Secrets, which Medic never reads. Most charts put their version in a label. */
function listUpgrade(name: string, before: ObjectSnapshot, reading: ObjectReading, since?: Instant): SeenChange[] {
  const live = reading.live.get(name);
  const tool = findManagingTool(live?.metadata);
  if (!live || !/^(deployment|statefulset|daemonset)\//.test(name) || !tool?.startsWith('Helm')) return [];
  const [previousRevision, revision] = [before.objects[name], reading.objects[name]].map((one) => {
    const { 'helm.sh/chart': chart, 'app.kubernetes.io/version': version } = one?.metadata?.labels ?? {};
    return chart && version ? `${chart} (${version})` : chart;
  });
  if (!previousRevision || !revision || previousRevision === revision) return [];
  const labels = diffFields(before.objects[name], reading.objects[name])
    .map(({ path }) => path)
    .filter((path) => /^metadata\.labels\[(helm\.sh\/chart|app\.kubernetes\.io\/version)\]$/.test(path));
  const { at, notBefore } = findTime(findWriter(live, ...labels), reading, since);
  const summary = `${tool}: chart ${previousRevision} -> ${revision}`;
  // The workloads of one release are written within moments of each other.
  const key = `${summary} ${at.slice(0, 'YYYY-MM-DDTHH:MM'.length)}`;
  return [{ key, at, notBefore, kind: 'sync', source: 'Helm', summary, revision, previousRevision }];
}
