/**
 * Category of a scheduling operator, based on what the operator changes and who requested it (PD: `operator.OpKind`).
 */
export type OperatorKind = 'admin' | 'replica' | 'region' | 'leader';

/** Bit flags that PD's API uses to encode operator kinds as a number, in the order in which PD lists them. */
const KIND_BITS = { admin: 1, replica: 16, region: 128, leader: 256 } as const satisfies Record<OperatorKind, number>;

export function encodeKinds(kinds: readonly OperatorKind[]): number {
  return kinds.reduce((sum, kind) => sum + KIND_BITS[kind], 0);
}

/** Removes duplicates from a scheduling task's categories and sorts them as PD does: admin, replica, region, leader. */
export function normaliseKinds(kinds: readonly OperatorKind[]): readonly OperatorKind[] {
  return (Object.keys(KIND_BITS) as OperatorKind[]).filter((kind) => kinds.includes(kind));
}

/**
 * Returns the category whose concurrency limit, such as `leader-schedule-limit`, applies to a scheduling task. If the
 * task has several categories, the first in `KIND_BITS` wins (PD: `Operator.SchedulerKind`).
 */
export function getSchedulerKind(kinds: readonly OperatorKind[]): OperatorKind {
  return normaliseKinds(kinds)[0] ?? 'region';
}
