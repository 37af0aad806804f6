import type { ObjectChange } from '../domain/changes/change.js';
import type { ObjectIdentity, ObjectSite } from '../domain/changes/object-site.js';
import type { PreparedChange } from '../domain/changes/prepared.js';
import type { Target } from '../domain/ids.js';
import type { Refusal } from '../policy/changes/refusal.js';

export interface ObjectChangeRequest {
  readonly stepId: string;
  /** The step's node. If several workloads use the object, the healthy copy is taken from this node's. */
  readonly target: Target;
  /** Set if one of Medic's own actions built the change, so that its fields need not be on the allow list. */
  readonly isBuiltIn?: boolean;
  /** The plan's earlier changes to this service's objects. */
  readonly earlier: readonly ObjectSite[];
  readonly secrets: readonly string[];
  readonly signal?: AbortSignal;
}

export type PreparedObjectChange = PreparedChange & { readonly object: ObjectSite };

/** `absent` means that the fields have exactly their values from before the change. */
export type ObjectEffect = 'applied' | 'absent' | 'unknown';

/** Prepares and inspects changes to the Kubernetes objects of a service. None of these methods changes an object. */
export interface ObjectChanges {
  prepare(change: ObjectChange, request: ObjectChangeRequest): Promise<PreparedObjectChange | Refusal>;
  readEffect(id: string, signal?: AbortSignal): Promise<ObjectEffect>;
  /** Names a node of each workload that uses an object, or returns `null` if none does. Throws if that is unknown. */
  listUsers(object: ObjectIdentity, signal?: AbortSignal): Promise<readonly Target[] | null>;
}
