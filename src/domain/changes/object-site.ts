import type { ErrorCode } from '../errors.js';

export interface ObjectIdentity {
  /** Such as `deployment/web`. */
  readonly name: string;
  readonly namespace: string;
  /** Omitted if the object does not exist. */
  readonly uid?: string;
}

/** What the dry run of a change to a Kubernetes object showed. The values are stored outside the ticket, under `id`. */
export interface ObjectSite extends ObjectIdentity {
  readonly id: string;
  /** The API that makes the stored change. */
  readonly api: string;
  /** The `kubectl` command with which a person can make the change. */
  readonly command: string;
  /** The tool or operator that may undo the change, such as `Helm release web`. */
  readonly owner?: string;
  /** What the change and its rollback do to pods, if anything. */
  readonly apply?: PodEffect;
  readonly undo?: PodEffect;
  /** Why a rollback leaves the change in place. */
  readonly whyKept?: string;
  /** Why the change cannot be taken back at all. It then needs two approvers. */
  readonly whyFinal?: string;
  /** Set if the pods get an image or executed text that they did not have when healthy. That needs two approvers. */
  readonly addsCode?: true;
  /** Another reason for two approvers, as a phrase such as `may put the pods on other Kubernetes nodes`. */
  readonly reach?: string;
  /** Why the change is only advice. */
  readonly refusal?: { readonly code: ErrorCode; readonly reason: string };
  /** Set if the only reason for `refusal` is that Medic's role may not write the object. */
  readonly isReadOnly?: true;
}

/** With neither `scalesDownTo` nor `rollout`, the workload only gains pods. */
export interface PodEffect {
  readonly workload: string;
  readonly scalesDownTo?: number;
  /** Set if the change is to an operator's own resource, so that the operator replaces the pods at its own pace. */
  readonly viaOperator?: true;
  /** Pods that already run `revision` stay. `strategy` is set if the change affects it. */
  readonly rollout?: { readonly revision?: string; readonly strategy?: UpdateStrategy };
}

export type UpdateStrategy =
  /**
   * Pods are replaced `maxUnavailable` at a time, and only while all pods are ready. Pods with an ordinal below
   * `partition` are not updated. States that earlier releases stored lack `maxUnavailable`.
   */
  | { readonly kind: 'ordered'; readonly partition: number; readonly maxUnavailable?: number }
  /** The same, but pods are replaced from the highest ordinal even while a pod with a lower ordinal is down. */
  | { readonly kind: 'parallel'; readonly partition: number; readonly maxUnavailable?: number }
  | { readonly kind: 'on-delete' }
  /** The rolling update of a Deployment or DaemonSet, in which up to `maxUnavailable` pods may be down at once. */
  | { readonly kind: 'rolling'; readonly maxUnavailable: number }
  /** A Deployment stops all its pods before it starts new ones, so `maxUnavailable` is its number of replicas. */
  | { readonly kind: 'recreate'; readonly maxUnavailable: number }
  | { readonly kind: 'paused' };
