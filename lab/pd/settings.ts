import { REPLICATION_DEFAULTS, SCHEDULE_DEFAULTS, SERVER_DEFAULTS } from './config-defaults.js';
import { formatGoDuration, parseGoDuration } from './go-format.js';
import type { SettingValue } from './setting-value.js';
import type { PdState } from './state.js';
import type { HeartbeatTimeouts } from './stores.js';
import type { PdView } from './view.js';

/**
 * Keys per MiB, used to derive the default key limit for region merges (PD: `ScheduleConfig.GetMaxMergeRegionKeys`).
 */
const KEYS_PER_MIB = 10_000;

/** The configuration sections that can be changed while PD runs. */
export type SectionName = 'schedule' | 'replication' | 'pd-server' | 'log';

/**
 * PD's default settings for each section. {@link getSectionSettings} replaces `max-store-down-time` with the simulated
 * cluster's own timeout.
 */
export const SECTIONS: Readonly<Record<SectionName, Readonly<Record<string, SettingValue>>>> = {
  schedule: { ...SCHEDULE_DEFAULTS, 'max-store-down-time': '30m0s', 'halt-scheduling': 'false' },
  replication: REPLICATION_DEFAULTS,
  'pd-server': SERVER_DEFAULTS['pd-server'],
  log: { level: 'info' },
};

/** Returns a section as `/config` shows it: this cluster's defaults, overridden by any explicitly set values. */
export function getSectionSettings(
  view: Pick<PdView, 'times' | 'state'>,
  section: SectionName,
): Record<string, SettingValue> {
  const set = Object.entries(view.state.settings)
    .filter(([name]) => name.startsWith(`${section}.`))
    .map(([name, value]) => [name.slice(section.length + 1), value] as const);
  const downTime = { 'max-store-down-time': formatGoDuration(BigInt(view.times.storeDownMs) * 1_000_000n) };
  const known = section === 'schedule' ? { ...downTime, 'max-merge-region-keys': getMergeLimits(view.state).keys } : {};
  return omitHiddenSettings({ ...SECTIONS[section], ...known, ...Object.fromEntries(set) });
}

/** Omits `halt-scheduling` while it is off, as PD does (Go: `omitempty`). */
export function omitHiddenSettings(settings: Readonly<Record<string, SettingValue>>): Record<string, SettingValue> {
  const { 'halt-scheduling': halted, ...others } = settings;
  return halted === undefined || halted === 'false' ? others : { ...others, 'halt-scheduling': halted };
}

/**
 * Returns the size and key count up to which a region is merged with a neighbour. The key count defaults to 10,000 per
 * MiB.
 */
export function getMergeLimits({ settings }: PdState): { readonly mib: number; readonly keys: number } {
  const mib = Number(settings['schedule.max-merge-region-size'] ?? SCHEDULE_DEFAULTS['max-merge-region-size']);
  return { mib, keys: Number(settings['schedule.max-merge-region-keys'] ?? mib * KEYS_PER_MIB) };
}

/**
 * Returns the number of replicas that every region should have (PD: `max-replicas`, which is written into the default
 * placement rule).
 */
export function getMaxReplicas(state: PdState): number {
  return Number(state.settings['replication.max-replicas'] ?? REPLICATION_DEFAULTS['max-replicas']);
}

/** Returns the heartbeat timeouts after which a store is Disconnected and Down. The Down timeout is configurable. */
export function getHeartbeatTimeouts({ times, state }: Pick<PdView, 'times' | 'state'>): HeartbeatTimeouts {
  const set = state.settings['schedule.max-store-down-time'];
  const setMs = set === undefined ? null : parseGoDuration(String(set));
  return {
    disconnectedMs: times.disconnectedMs,
    storeDownMs: setMs === null ? times.storeDownMs : setMs / 1e6,
  };
}

/** Returns the temporary (TTL) value of a setting, or `null` if none is in effect. */
export function getTtlSetting({ state, nowNs }: Pick<PdView, 'state' | 'nowNs'>, name: string): SettingValue | null {
  const lent = state.lent[name];
  return lent !== undefined && BigInt(lent.untilNs) > nowNs ? lent.value : null;
}
