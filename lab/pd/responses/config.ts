import { SERVER_DEFAULTS } from '../config-defaults.js';
import { formatGoDuration } from '../go-format.js';
import { DEFAULT_SCHEDULERS, type SchedulerEntry } from '../scheduler-entries.js';
import { getSectionSettings, omitHiddenSettings, SECTIONS } from '../settings.js';
import type { PdView } from '../view.js';
import { json, type PdResponse } from './response.js';
import { getStoreLimits } from './store-limits.js';

/** The sections of `GET /config` that only the leader knows. */
export interface LeaderSections {
  readonly schedule: unknown;
  readonly replication: unknown;
}

/** Handles `GET /config` on the leader. */
export function handleGetConfig(view: PdView): PdResponse {
  const sections = { schedule: buildScheduleSection(view), replication: getSectionSettings(view, 'replication') };
  return json(buildConfig(view, sections, view.state.clusterVersion));
}

/**
 * Handles `GET /config` on a follower, which combines the leader's `schedule` and `replication` settings with its own
 * other settings. The follower's cluster version may be stale.
 */
export function handleGetFollowerConfig(view: PdView, sections: LeaderSections): PdResponse {
  return json(buildConfig(view, sections, view.knownClusterVersion));
}

/** `GET /config/schedule` */
export function handleGetScheduleConfig(view: PdView): PdResponse {
  return json(buildScheduleSection(view));
}

/** `GET /config/replicate` */
export function handleGetReplicationConfig(view: PdView): PdResponse {
  return json(getSectionSettings(view, 'replication'));
}

/** `GET /config/pd-server` */
export function handleGetServerConfig(view: PdView): PdResponse {
  return json(getSectionSettings(view, 'pd-server'));
}

/** `GET /config/replication-mode` */
export function handleGetReplicationModeConfig(): PdResponse {
  return json(SERVER_DEFAULTS['replication-mode']);
}

/** `GET /config/cluster-version` */
export function handleGetClusterVersion(view: PdView): PdResponse {
  return json(view.state.clusterVersion);
}

/** `GET /config/label-property` */
export function handleGetLabelProperty(): PdResponse {
  return json(SERVER_DEFAULTS['label-property']);
}

/** Handles `GET /config/default`. Returns the settings of a PD started with no configuration. */
export function handleGetDefaultConfig(view: PdView): PdResponse {
  const name = `pd-${view.self.name}`;
  const self = { ...view.self, name, clientUrl: 'http://127.0.0.1:2379', peerUrl: 'http://127.0.0.1:2380' };
  const process = { ...view.process, dataDir: `default.${name}` };
  const schedule = {
    ...omitHiddenSettings(SECTIONS.schedule),
    'max-merge-region-keys': 0,
    'store-limit': {},
    ...buildSchedulerEntries(DEFAULT_SCHEDULERS),
  };
  const bare = { ...view, self, members: [self], process, state: { ...view.state, settings: {} } };
  const defaults = buildConfig(bare, { schedule, replication: SECTIONS.replication }, '0.0.0');
  const log = { ...buildLogSettings('info'), file: { filename: '', 'max-size': 0, 'max-days': 0, 'max-backups': 0 } };
  return json({ ...defaults, log, 'label-property': null });
}

/** Returns the schedule section, including store limits and schedulers. */
function buildScheduleSection(view: PdView): object {
  return {
    ...getSectionSettings(view, 'schedule'),
    'store-limit': getStoreLimits(view),
    ...buildSchedulerEntries(view.state.schedulers),
  };
}

function buildSchedulerEntries(entries: readonly SchedulerEntry[]): object {
  return {
    'schedulers-v2': entries.map(({ type, disable, storeIds }) => ({
      type,
      args: storeIds === undefined ? null : storeIds.map(String),
      disable,
      'args-payload': '',
    })),
  };
}

function buildConfig(view: PdView, sections: LeaderSections, clusterVersion: string): Record<string, unknown> {
  const { self, times } = view;
  return {
    'client-urls': self.clientUrl,
    'peer-urls': self.peerUrl,
    'advertise-client-urls': self.clientUrl,
    'advertise-peer-urls': self.peerUrl,
    name: self.name,
    'data-dir': view.process.dataDir,
    'initial-cluster': view.members
      .map(({ name, peerUrl }) => `${name}=${peerUrl}`)
      .sort()
      .join(','),
    lease: times.pdLeaseMs / 1000,
    log: buildLogSettings(String(getSectionSettings(view, 'log').level)),
    metric: { job: self.name, address: '', interval: '15s' },
    schedule: sections.schedule,
    replication: sections.replication,
    'cluster-version': clusterVersion,
    'tick-interval': formatDurationMs(times.pdTickMs),
    'election-interval': formatDurationMs(times.pdElectionMs),
    ...SERVER_DEFAULTS,
    'pd-server': getSectionSettings(view, 'pd-server'),
  };
}

/** Returns log settings with no file name. Lab members log to standard output, as PD does without `--log-file`. */
function buildLogSettings(level: string): object {
  return {
    level,
    format: 'text',
    'disable-timestamp': false,
    file: { filename: '', 'max-size': 300, 'max-days': 0, 'max-backups': 0 },
    development: false,
    'disable-caller': false,
    'disable-stacktrace': false,
    'disable-error-verbose': true,
    sampling: null,
    'error-output-path': '',
  };
}

function formatDurationMs(ms: number): string {
  return formatGoDuration(BigInt(ms) * 1_000_000n);
}
