/** Local copies of `Math` functions that run millions of times. Global lookups are slow in Jest's module context. */
const { imul, floor } = Math;

/** Seeded generator (mulberry32) for all randomness in a simulation. */
export class Random {
  private state: number;

  constructor(seed: number) {
    this.state = seed >>> 0;
  }

  /**
   * Creates an independent generator for a named component. When a failing simulation is minimised by removing events,
   * the other components still get the same random numbers, so the failure stays reproducible.
   */
  static forComponent(seed: number, name: string): Random {
    let mixed = seed >>> 0;
    for (let at = 0; at < name.length; at += 1) mixed = imul(mixed ^ name.charCodeAt(at), 0x01000193) >>> 0;
    return new Random(mixed);
  }

  /** Returns a uniform value in [0, 1). Defined as a property so that it can be passed to a Raft node as a callback. */
  readonly next = (): number => {
    this.state = (this.state + 0x6d2b79f5) >>> 0;
    let mixed = this.state;
    mixed = imul(mixed ^ (mixed >>> 15), mixed | 1);
    mixed ^= mixed + imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };

  /** Returns an integer from `low` to `high`, inclusive. */
  between(low: number, high: number): number {
    return low + floor(this.next() * (high - low + 1));
  }

  chance(probability: number): boolean {
    return probability > 0 && this.next() < probability;
  }

  /** Returns a random item. Throws if the list is empty. */
  pick<T>(items: readonly T[]): T {
    const item = items[floor(this.next() * items.length)];
    if (item === undefined) throw new RangeError('cannot pick from an empty list');
    return item;
  }
}
