import type { KubernetesObject, V1ConfigMap } from '@kubernetes/client-node';
import pLimit from 'p-limit';
import type { ObjectSite } from '../../../../src/domain/changes/object-site.js';
import type { Instant } from '../../../../src/domain/ids.js';
import type { FieldChange } from '../../../../src/kubernetes/fields.js';
import type { Sync } from '../../../../src/kubernetes/reconciler.js';
import type { SubjectStateStore } from '../../../../src/subject/type.js';

/** The content of a ConfigMap. Kubernetes keeps no history of it. */
export interface ConfigMapContent {
  readonly hash: string;
  readonly data: Readonly<Record<string, string>>;
  readonly binaryData: Readonly<Record<string, string>>;
}

/** A workload and the objects that it depends on, without their status and with possible secrets hidden. */
export interface ObjectSnapshot {
  /** Omitted while Medic has only the first copies of the ConfigMaps. */
  readonly at?: Instant;
  /** By `kind/name`. `null` means that the object did not exist. */
  readonly objects: Readonly<Record<string, KubernetesObject | null>>;
  /** For each object that belongs to a Service that the workload calls, that Service. */
  readonly upstreams?: Readonly<Record<string, string>>;
  /** Why a kind or an object was not read. */
  readonly unread?: Readonly<Record<string, string>>;
  /** Identifies the key with which values were hashed. */
  readonly keyId?: string;
}

export interface KnownService {
  /** The last accepted `targetPort` of each port, or `declared` if a container declared that number. */
  readonly targets: Readonly<Record<string, string>>;
  readonly deletedAtMs?: number;
}

/** `index` is the position of a list item that is added or removed. */
export type StoredEdit = FieldChange & { readonly index?: number };

/** A planned change to an object, with the values that its step and its rollback need. */
export interface StoredChange {
  readonly atMs: number;
  readonly site: Pick<ObjectSite, 'name' | 'uid' | 'apply' | 'undo'>;
  /** Identifies the object's content before the change. */
  readonly version: string;
  readonly edits: readonly StoredEdit[];
  /** Takes the place of `edits` for a rollback to a revision, because a pod template may hold secrets. */
  readonly revisions?: { readonly from: string; readonly to: string };
  /** The object to create. If `site` has a UID, it takes the place of the unbound claim with that UID. */
  readonly created?: KubernetesObject;
  /** Set for Medic's own actions, which also work with the role of a release that could not read disruption budgets. */
  readonly isBuiltIn?: boolean;
  /** The plan's earlier changes to ConfigMaps, which this one puts into effect. */
  readonly activates: readonly string[];
}

/** What Medic remembers about a service's workloads across restarts. */
export interface PodMemory {
  /** The last healthy revision, by the UID of its workload. */
  readonly revisions: Readonly<Record<string, string>>;
  /** What a step that version 0.4 or earlier planned overwrote when it restored a ConfigMap, by `KIND/WORKLOAD/CONFIGMAP`. */
  readonly replacedConfigMaps: Readonly<Record<string, ConfigMapContent>>;
  /** The healthy state, by `KIND/WORKLOAD`. */
  readonly snapshots: Readonly<Record<string, ObjectSnapshot>>;
  /** The objects of each `KIND/WORKLOAD` whose logged edits are not in its healthy state. */
  readonly edited: Readonly<Record<string, Required<Pick<ObjectSnapshot, 'at' | 'objects'>>>>;
  /** The last revision of each Kustomization, by its name. */
  readonly syncs: Readonly<Record<string, Sync>>;
  /** The Services that have led to each `KIND/WORKLOAD`, by name. */
  readonly services: Readonly<Record<string, Readonly<Record<string, KnownService>>>>;
  /** When Medic last restarted a pod of each `KIND/WORKLOAD`. */
  readonly restarts: Readonly<Record<string, Instant>>;
  /** By ID, oldest first. */
  readonly changes: Readonly<Record<string, StoredChange>>;
  /** The pod that last had each IP address, oldest first. */
  readonly addresses: Readonly<Record<string, string>>;
}

const EMPTY: PodMemory = {
  revisions: {},
  replacedConfigMaps: {},
  snapshots: {},
  edited: {},
  syncs: {},
  services: {},
  restarts: {},
  changes: {},
  addresses: {},
};

/** Returns `object` as it was while `workload` was healthy. Both are given as `kind/name`. */
export const getHealthyObject = (memory: PodMemory, workload: string, object: string): KubernetesObject | undefined =>
  memory.snapshots[workload]?.objects[object] ?? undefined;

/** Adds a ConfigMap's content to a workload's snapshot, unless that has a copy. */
export function addFirstCopy(
  memory: PodMemory,
  workload: string,
  name: string,
  { data, binaryData }: V1ConfigMap,
): PodMemory {
  const snapshot = memory.snapshots[workload];
  const copy: V1ConfigMap = { ...(data && { data }), ...(binaryData && { binaryData }) };
  const objects = { [`configmap/${name}`]: copy, ...snapshot?.objects };
  return { ...memory, snapshots: { ...memory.snapshots, [workload]: { ...snapshot, objects } } };
}

/** Earlier releases kept only ConfigMaps, by `KIND/WORKLOAD/CONFIGMAP`. */
function upgrade({
  goodConfigMaps = {},
  ...stored
}: Partial<PodMemory & { goodConfigMaps: PodMemory['replacedConfigMaps'] }>): PodMemory {
  let memory = { ...EMPTY, ...stored };
  for (const [key, content] of Object.entries(goodConfigMaps)) {
    const [kind, workload, name = ''] = key.split('/');
    memory = addFirstCopy(memory, `${kind}/${workload}`, name, content);
  }
  return memory;
}

/** Keeps data such as the pods' last healthy revisions. Without `store`, it is lost when Medic exits. */
export function openPodMemory(store: SubjectStateStore | undefined) {
  const inOrder = pLimit(1);
  let memory = EMPTY;
  const load = async () => {
    if (store) memory = upgrade((await store.read()) ?? {});
    return memory;
  };
  return {
    current: () => memory,
    /** Another worker may have changed the stored value. */
    reload: () => inOrder(load),
    update: (change: (memory: PodMemory) => PodMemory) =>
      inOrder(async () => {
        const changed = change(await load());
        await store?.write(changed);
        memory = changed;
      }),
  };
}

export type PodMemoryStore = ReturnType<typeof openPodMemory>;
