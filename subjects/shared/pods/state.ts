import type { UpdateStrategy } from '../../../src/domain/changes/object-site.js';
import type { Instant, Target } from '../../../src/domain/ids.js';
import type { Reading } from '../../../src/domain/monitor/reading.js';

/** The cluster state of a service that runs in pods. It never contains the value of an environment variable. */
export interface WithPods {
  readonly kubernetes: KubernetesState;
}

export interface KubernetesState {
  readonly namespace: string;
  readonly workloads: Reading<readonly Workload[]>;
}

export interface Workload {
  /** A `pod` stands for itself. Nothing would create it again, so it must never be evicted. */
  readonly kind: 'statefulset' | 'deployment' | 'daemonset' | 'pod';
  readonly name: string;
  readonly uid: string;
  readonly replicas: number;
  readonly strategy: UpdateStrategy;
  /** The tool that applied the object and may revert a change to it, such as `Helm release web`. */
  readonly managedBy?: string;
  /** The custom resource through which a Kubernetes operator controls the workload. */
  readonly owner?: Owner;
  /** The memory limit that new pods get, by container. Under TiDB Operator, it comes from the custom resource. */
  readonly memoryLimits: Readonly<Record<string, string>>;
  /** The name of the ControllerRevision or ReplicaSet that new pods get. Omitted until the controller has created it. */
  readonly revision?: string;
  /** The last healthy revision. Omitted if none is known, or if Kubernetes no longer has it. */
  readonly goodRevision?: string;
  /** How the pod template of `revision` differs from that of `goodRevision`. */
  readonly templateChanges: readonly TemplateChange[];
  readonly configMaps: readonly ConfigMapUse[];
  readonly pods: readonly Pod[];
  /** Omitted if they could not be read, and in states that earlier releases stored. */
  readonly services?: readonly ServiceUse[];
  readonly servicesError?: { readonly reason: string; readonly isDenied: boolean };
  /** The Service that the log of the first failing pod blames. */
  readonly upstream?: Upstream['service'];
  /** The Services that the pod template names, as `NAME.NAMESPACE.svc`. */
  readonly namedServices?: readonly string[];
  readonly isPastDeadline?: true;
  /** When Medic last restarted one of the pods. Omitted once that has proved to help. */
  readonly restartedAt?: Instant;
}

export interface ServiceUse {
  readonly name: string;
  readonly problem?: {
    readonly kind: 'deleted' | 'selector' | 'port' | 'empty';
    /** A phrase that follows the Service's name. */
    readonly message: string;
    /** The labels of the selector that the pod template does not match. */
    readonly labels?: readonly string[];
  };
}

/** Something that a pod cannot reach, according to a `line` of its log. */
export interface Upstream {
  readonly line: string;
  readonly host?: string;
  readonly service?: { readonly name: string; readonly namespace: string };
  /** Whether the Service exists and has ready endpoints. Omitted if that was not checked. */
  readonly status?: 'ready' | 'empty' | 'missing';
}

export interface Owner {
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  /** The section of a TidbCluster that defines the workload. Omitted for any other operator. */
  readonly component?: 'pd' | 'tikv';
}

export interface TemplateChange {
  /** The field, such as `spec.containers[web].image`. */
  readonly path: string;
  readonly text: string;
  /** The images, objects and keys that the field now refers to. */
  readonly references?: readonly string[];
}

export interface ConfigMapUse {
  readonly name: string;
  readonly current?: {
    readonly uid: string;
    readonly hash: string;
    readonly managedBy?: string;
    readonly owner?: string;
  };
  /** The hash of the content with which a pod last started and stayed ready. */
  readonly goodHash?: string;
  /** The lines that differ from the last known good content, with secrets redacted. */
  readonly changes: readonly ConfigChange[];
}

export interface ConfigChange {
  readonly key: string;
  readonly removed: readonly string[];
  readonly added: readonly string[];
}

export interface Pod {
  readonly name: string;
  /** Omitted for a pod that should exist but does not. */
  readonly uid?: string;
  readonly ip?: string;
  readonly revision?: string;
  readonly createdAt?: Instant;
  readonly health: PodHealth;
  readonly containers: readonly Container[];
  readonly claims: readonly { readonly name: string; readonly mountPath?: string }[];
  /** Where the pod mounts emptyDir volumes, which are erased with it. Omitted if it has none. */
  readonly emptyDirs?: readonly string[];
  /** The service nodes, such as TiKV stores or Redis servers, that run in the pod. */
  readonly nodes: readonly Target[];
}

export interface Container {
  readonly name: string;
  readonly ports: readonly number[];
  readonly memoryLimit?: string;
  readonly startedAt?: Instant;
  readonly restarts: number;
}

export type PodHealth =
  /** `isStable` means that no container has started or restarted recently. */
  | { readonly kind: 'ready'; readonly isStable: boolean; readonly hasJustRestarted: boolean }
  /** Kubernetes is creating, replacing or restarting the pod, and the pod has not yet exceeded the time allowed for that. */
  | {
      readonly kind: 'starting';
      readonly message: string;
      /** Set if an attempt has failed, such as a first crash or image pull. That is too early for a ticket. */
      readonly hasFailed?: true;
    }
  | PodProblem;

export interface PodProblem {
  /** Only a pod without a controller can have `ended`: it has finished or been deleted, and nothing replaces it. */
  readonly kind: 'crash-loop' | 'out-of-memory' | 'image' | 'unschedulable' | 'not-ready' | 'stuck' | 'ended';
  /** What is wrong, as a phrase that follows the pod's name. */
  readonly message: string;
  /** The container that has the problem. Omitted if the problem concerns the whole pod. */
  readonly container?: string;
  readonly isInit?: true;
  /** Set if the pod's status may be out of date, because its Kubernetes node has stopped reporting. */
  readonly isStale?: true;
}

/** A pod's status, events and volume claims, as returned by `GET /pods/NAME` on Medic's internal API for pods. */
export interface PodReport {
  readonly at: Instant;
  readonly pod: Pod;
  /** The pod's events, newest first. For a pod that does not exist, they are those of its workload. */
  readonly events: readonly PodEvent[];
  readonly claims: readonly Claim[];
  readonly workload: Omit<Workload, 'pods'>;
  readonly upstream?: Upstream;
  /** The parts of the report that could not be read, each with the reason. */
  readonly unreadable: readonly string[];
}

export interface PodEvent {
  readonly at: Instant;
  readonly type: string;
  readonly reason: string;
  readonly message: string;
}

export interface Claim {
  readonly name: string;
  readonly mountPath?: string;
  /** `Pending`, `Bound` or `Lost`, as Kubernetes reports it, or `Missing`. */
  readonly phase: string;
  readonly size?: string;
  readonly storageClass?: string;
  /** The volume claim's newest event, if the claim is not bound. */
  readonly event?: PodEvent;
}
