import * as z from 'zod';
import type { HttpCall } from '../../../../src/domain/diagnosis/query.js';
import { parseJsonOrUndefined } from '../../../../src/domain/text/json.js';
import { parseByteSize } from '../../../../src/domain/text/size.js';
import { WORKLOADS_API } from '../names.js';

/*
 * A repair says what a named action would do now: the state that the approver saw, and the desired state. Only
 * `restart-pod` is sent as a request of its own. The others become typed changes, but a plan of version 0.4 or earlier
 * still has their requests.
 */

const Name = z.string().regex(/^[a-z0-9][a-z0-9.-]{0,252}$/);
const Quantity = z.string().regex(/^\d+(\.\d+)?([KMGT]i|[kMGT])?$/);

export const MAX_EVICTIONS = 10;

const COMMON = {
  /** The workload, such as `statefulset/web`. */
  workload: z.string(),
  /**
   * The UID of each pod to evict, by pod name. For a repair that changes an object, these are the broken pods that the
   * controller would not replace by itself.
   */
  evict: z.record(Name, z.string()).refine((pods) => Object.keys(pods).length <= MAX_EVICTIONS),
};

/** The fields of every repair that changes a Kubernetes object. `uid` identifies that object. */
const CHANGE = { ...COMMON, uid: z.string() };

const RepairSchema = z.discriminatedUnion('action', [
  z.strictObject({
    action: z.literal('restart-pod'),
    ...COMMON,
    evict: COMMON.evict.refine((pods) => Object.keys(pods).length === 1),
    /** Asks TiDB Operator to restart the pod. The operator first moves the region leaders off the store. */
    viaOperator: z.literal(true).optional(),
  }),
  z.strictObject({ action: z.literal('roll-back-revision'), ...CHANGE, from: Name, to: Name }),
  z.strictObject({ action: z.literal('restore-configmap'), ...CHANGE, configMap: Name, from: Name, to: Name }),
  z.strictObject({ action: z.literal('raise-memory-limit'), ...CHANGE, container: Name, from: Quantity, to: Quantity }),
]);

export type Repair = z.infer<typeof RepairSchema>;
export type RepairOf<Action extends Repair['action']> = Extract<Repair, { action: Action }>;

export type ObjectRepair = Exclude<Repair, { action: 'restart-pod' }>;

export const toRepairCall = ({ action, ...body }: Repair): HttpCall => ({
  kind: 'http',
  api: WORKLOADS_API,
  method: 'POST',
  path: `/${action}`,
  body: JSON.stringify(body),
});

/** Parses a request to Medic's internal API for pods. Returns `null` if it is not a valid repair. */
export function parseRepairCall({ method, path, body = '' }: HttpCall): Repair | null {
  const fields = parseJsonOrUndefined(body);
  if (method !== 'POST' || typeof fields !== 'object') return null;
  return RepairSchema.safeParse({ ...fields, action: path.slice(1) }).data ?? null;
}

/** Parses a quantity such as `512Mi`. The server rewrites `1024Mi` as `1Gi`, so quantities are compared in bytes. */
export function toBytes(quantity = ''): number {
  // Units are case-sensitive in Kubernetes, where `m` means a thousandth.
  return (/^[\d.]+([KMGT]i|[kMGT])?$/.test(quantity) ? parseByteSize(quantity, 1000) : null) ?? Number.NaN;
}

/** Keeps the unit. Returns `null` for a format that Medic does not parse, such as `1e9`. */
export const doubleQuantity = (quantity: string): string | null =>
  Quantity.safeParse(quantity).success ? quantity.replace(/^[\d.]+/, (count) => `${2 * Number(count)}`) : null;
