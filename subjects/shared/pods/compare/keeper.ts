import { isDeepStrictEqual } from 'node:util';
import type { Difference } from '../../../../src/domain/drift/comparison.js';
import { msBetween } from '../../../../src/domain/ids.js';
import type { OpenDeps } from '../../../../src/subject/type.js';
import { formatWorkload, isProblem } from '../lookup.js';
import type { ObjectSnapshot, PodMemoryStore } from '../observe/memory.js';
import { type PodTimings, toMs } from '../observe/pod-health.js';
import type { Pod, Workload } from '../state.js';
import { compareObject } from './differences.js';
import { FORBIDDEN } from './fetch.js';
import { logEdits } from './log-edits.js';
import { getKind, type ObjectReading, OVER_LIMIT, type ReadDeps, readObjects } from './read.js';

export interface KeeperDeps extends ReadDeps, Pick<OpenDeps, 'logSeen' | 'isAlertOpen'> {
  readonly memory: PodMemoryStore;
  readonly timings: PodTimings;
}

/** A fault can exist before a check fails, so a change must last for this many healthy readings, a minute apart. */
const SETTLE_READINGS = 2;
/** Medic's checks go straight to the pods, so a broken Service may show only when the team's own alert fires. */
const SERVICE_SETTLE_READINGS = 15;
/** An unchanged snapshot is written again this often, to keep its time current. */
const REWRITE_MS = 5 * 60_000;
/** The kubelet can take this long to update a mounted ConfigMap or Secret in an existing pod. */
const VOLUME_SYNC_MS = 120_000;

/** An object that differs from its healthy copy. */
interface Pending {
  readonly changes: unknown;
  readonly seenAtMs: number;
  healthyReadings: number;
}

/** Keeps the healthy copies of one workload's objects. Each is replaced only once its new version is known to work. */
export class ObjectKeeper {
  readonly #deps: KeeperDeps;
  #pending = new Map<string, Pending>();
  #nextAtMs = 0;

  constructor(deps: KeeperDeps) {
    this.#deps = deps;
  }

  async onSample(workload: Workload, passesChecks: boolean): Promise<void> {
    const { memory, now, timings } = this.#deps;
    const { pods } = workload;
    if (!passesChecks || pods.length === 0 || pods.some(({ health }) => isProblem(health))) {
      for (const one of this.#pending.values()) one.healthyReadings = 0;
      return;
    }
    if (now() < this.#nextAtMs || pods.some(({ health }) => health.kind !== 'ready')) return;
    this.#nextAtMs = now() + timings.stableMs;
    const name = formatWorkload(workload);
    const old = memory.current().snapshots[name] ?? { objects: {} };
    const reading = await readObjects(this.#deps, name, { age: 'slow', also: Object.keys(old.objects) });
    await logEdits(this.#deps, name, reading);
    if (this.#pending.size > 0 && (await this.#deps.isAlertOpen?.()))
      for (const one of this.#pending.values()) one.healthyReadings = 0;
    const next = this.#advance(old, reading, workload);
    if (old.at && msBetween(old.at, reading.at) < REWRITE_MS && isDeepStrictEqual({ ...next, at: old.at }, old)) return;
    await memory.update((stored) => ({ ...stored, snapshots: { ...stored.snapshots, [name]: next } }));
  }

  #advance(old: ObjectSnapshot, reading: ObjectReading, workload: Workload): ObjectSnapshot {
    const { at, keyId, used } = reading;
    const held = this.#listUnproven(old, reading, workload);
    const isPartial = Object.values(reading.unread).some((why) => why !== FORBIDDEN && why !== OVER_LIMIT);
    // A change that is not proven may be why an object is no longer in use.
    const mayBeUsed = (name: string) =>
      !['node', 'persistentvolumeclaim'].includes(getKind(name)) &&
      (held.has(formatWorkload(workload)) || held.has(old.upstreams?.[name] ?? ''));
    const isKept = (name: string) =>
      used.has(name) || used.has(getKind(name)) || held.has(name) || isPartial || mayBeUsed(name);
    const accepted = Object.entries(reading.objects).filter(([name]) => !held.has(name));
    const objects = Object.entries({ ...old.objects, ...Object.fromEntries(accepted) }).filter(([name]) =>
      isKept(name.replace(/^endpoints\//, 'service/')),
    );
    const upstreams = Object.entries({ ...old.upstreams, ...reading.upstreams });
    const unread = Object.entries(reading.unread).filter(
      ([what, why]) => !old.at || old.unread?.[what] || why === FORBIDDEN || why === OVER_LIMIT,
    );
    return {
      at,
      keyId,
      objects: Object.fromEntries(objects),
      upstreams: Object.fromEntries(upstreams.filter(([name]) => objects.some(([kept]) => kept === name))),
      unread: Object.fromEntries(unread),
    };
  }

  #listUnproven(old: ObjectSnapshot, reading: ObjectReading, workload: Workload): ReadonlyMap<string, Pending> {
    const earlier = this.#pending;
    this.#pending = new Map();
    for (const [name, copy] of Object.entries(reading.objects)) {
      const differences = compareObject(name, old, reading) ?? [];
      if (differences.length === 0) continue;
      // An autoscaler may change a workload at every reading.
      const changes = getKind(name) === 'configmap' ? copy : differences;
      const known = earlier.get(name);
      const pending =
        known && isDeepStrictEqual(known.changes, changes)
          ? known
          : { changes, seenAtMs: toMs(reading.at), healthyReadings: 0 };
      const needed = ['service', 'endpoints'].includes(getKind(name)) ? SERVICE_SETTLE_READINGS : SETTLE_READINGS;
      const isSettled = pending.healthyReadings++ >= needed;
      const isLeftBehind = !reading.used.has(name) && getKind(name) !== 'service' && !old.upstreams?.[name];
      if (!isSettled || !(isLeftBehind || differences.every((one) => isInUse(one, pending, workload))))
        this.#pending.set(name, pending);
    }
    return this.#pending;
  }
}

/** Many changes do no harm until a pod next starts, which may be days later. */
function isInUse({ name, changedAt, current, upstream }: Difference, { seenAtMs }: Pending, workload: Workload) {
  const { pods, revision } = workload;
  const changedMs = changedAt ? toMs(changedAt) : seenAtMs;
  const isStable = ({ health }: Pod) => health.kind === 'ready' && health.isStable;
  const isNew = (pod: Pod) => isStable(pod) && toMs(pod.createdAt) >= changedMs;
  const hasRestarted = (pod: Pod) => isStable(pod) && toMs(pod.containers[0]?.startedAt) > changedMs + VOLUME_SYNC_MS;
  if (/^(?!node\/)\S+ metadata\.(labels|annotations)/.test(name)) return true;
  switch (getKind(name)) {
    case 'configmap':
    case 'secret':
      // A container that restarts keeps the volume of an object that has been deleted.
      return pods.some((pod) => isNew(pod) || (current !== null && hasRestarted(pod)));
    case 'resourcequota':
    case 'limitrange':
    case 'networkpolicy':
    case 'persistentvolumeclaim':
    case 'node':
      return pods.every(isNew);
    case 'service':
    case 'endpoints':
      return !upstream || current === 'some' || pods.some(isNew);
    default:
      if (upstream) return (name.includes(' ') && current !== '0') || pods.some(isNew);
      return !name.includes(' spec.template') || pods.some((pod) => isStable(pod) && pod.revision === revision);
  }
}
