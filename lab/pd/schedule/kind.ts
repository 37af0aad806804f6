/**
 * Category of a scheduling operator, based on what the operator changes and who requested it (PD: `operator.OpKind`).
 */
export type OperatorKind = 'admin' | 'replica' | 'region' | 'leader';

/** Bit flags that PD's API uses to encode operator kinds as a number, in the order in which PD lists them. */
const KIND_BITS = { admin: 1, replica: 16, region: 128, leader: 256 } as const satisfies Record<OperatorKind, number>;

export function encodeKinds(kinds: readonly OperatorKind[]): number {
  return kinds.reduce((sum, kind) => sum + KIND_BITS[kind], 0);
}

/** Returns the kinds without duplicates, in PD's order. */
export function normaliseKinds(kinds: readonly OperatorKind[]): readonly OperatorKind[] {
  return (Object.keys(KIND_BITS) as OperatorKind[]).filter((kind) => kinds.includes(kind));
}

/**
 * Returns the kind that determines which schedule limit an operator counts against. This is the first of the operator's
 * kinds in PD's order (PD: `Operator.SchedulerKind`).
 */
export function getSchedulerKind(kinds: readonly OperatorKind[]): OperatorKind {
  return normaliseKinds(kinds)[0] ?? 'region';
}
