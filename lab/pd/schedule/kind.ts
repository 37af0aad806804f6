/** Category of an operator, by what it changes and who requested it (PD: `operator.OpKind`). */
export type Kind = 'admin' | 'replica' | 'region' | 'leader';

/** Bit flags that PD's API uses to encode kinds as a number, in the order in which PD lists them. */
const BITS = { admin: 1, replica: 16, region: 128, leader: 256 } as const satisfies Record<Kind, number>;

export function kindNumber(kinds: readonly Kind[]): number {
  return kinds.reduce((sum, kind) => sum + BITS[kind], 0);
}

/** Returns the kinds without duplicates, in PD's order. */
export function kindsOf(kinds: readonly Kind[]): readonly Kind[] {
  return (Object.keys(BITS) as Kind[]).filter((kind) => kinds.includes(kind));
}

/** Returns the kind whose schedule limit applies, which is the first in PD's order (PD: `Operator.SchedulerKind`). */
export function countedKind(kinds: readonly Kind[]): Kind {
  return kindsOf(kinds)[0] ?? 'region';
}
