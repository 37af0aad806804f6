import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import { PROFILES } from '../profiles.js';
import type { PdStore, TikvState } from '../state.js';

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

/** Returns available space divided by capacity, from 0 to 1, or `null` if PD does not report them. */
export function getFreeRatio({ available, capacity }: Pick<PdStore, 'available' | 'capacity'>): number | null {
  const [free, whole] = [parseBytes(available), parseBytes(capacity)];
  return free === null || whole === null || whole === 0 ? null : free / whole;
}

/** Returns the fraction of a disk that must stay free: 1 minus PD's `low-space-ratio`, or a default if unknown. */
export function getMinFreeRatio({ health, profile }: TikvState): number {
  const lowSpaceRatio = getValueOrNull(health.scheduling.limits)?.lowSpaceRatio;
  return lowSpaceRatio === undefined ? PROFILES[profile].thresholds.freeRatio : 1 - lowSpaceRatio;
}

/** PD formats sizes with four digits and a binary unit, such as `192.7GiB`. */
function parseBytes(text: string): number | null {
  const match = /^([\d.]+)([KMGTP]?i?B)$/.exec(text);
  const power = UNITS.indexOf(match?.[2] ?? '');
  return match?.[1] && power >= 0 ? Number(match[1]) * 1024 ** power : null;
}
