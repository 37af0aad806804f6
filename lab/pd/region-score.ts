const GIB = 2 ** 30;
/**
 * Constants of PD's v2 region score formula: the weight of free space in the score, and the free space in GiB below
 * which a store counts as nearly full.
 */
const SPACE_WEIGHT = 256;
const NEARLY_FULL_GIB = 50;
const NEARLY_FULL_RATIO = 0.2;

export interface StoreSpace {
  readonly capacity: number;
  readonly available: number;
  /** Sum of the regions' sizes in MiB. */
  readonly regionSize: number;
}

/**
 * Computes the score by which PD's balancer measures how full a store is (PD: `StoreInfo.regionScoreV2`, with weight
 * 1). If the store has reported no disk statistics, the score is the size of its regions.
 */
export function computeRegionScore({ capacity, available, regionSize }: StoreSpace): number {
  const [all, free] = [capacity / GIB, available / GIB];
  if (free >= all || all < 1) return regionSize;
  const floor = Math.max(NEARLY_FULL_GIB, all * NEARLY_FULL_RATIO);
  if (free <= floor) return computeNearlyFullScore({ all, free, floor, regionSize });
  const slope = (Math.log(all) - Math.log(free - floor + 1)) / (all - free + floor - 1);
  return (1 + SPACE_WEIGHT * slope) * regionSize;
}

function computeNearlyFullScore(store: { all: number; free: number; floor: number; regionSize: number }): number {
  const base = (1 + (SPACE_WEIGHT * Math.log(store.all)) / store.all) * store.regionSize;
  const steep = 1e7;
  return base + (steep * (store.floor - store.free)) / store.floor;
}
