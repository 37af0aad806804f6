import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import { parseByteSize } from '../../../src/domain/text/size.js';
import { THRESHOLDS } from '../profiles.js';
import type { PdStore, TikvState } from '../state.js';

export function getFreeRatio({ available, capacity }: Pick<PdStore, 'available' | 'capacity'>): number | null {
  const [free, whole] = [parseByteSize(available, 1024), parseByteSize(capacity, 1024)];
  return free === null || whole === null || whole === 0 ? null : free / whole;
}

/** Returns the fraction of a disk that must stay free: 1 minus PD's `low-space-ratio`, or a default if unknown. */
export function getMinFreeRatio({ health }: TikvState): number {
  const lowSpaceRatio = getValueOrNull(health.scheduling.limits)?.lowSpaceRatio;
  return lowSpaceRatio === undefined ? THRESHOLDS.freeRatio : 1 - lowSpaceRatio;
}
