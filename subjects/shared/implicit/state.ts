import type { Instant, Target } from '../../../src/domain/ids.js';
import type { Reading } from '../../../src/domain/monitor/reading.js';
import type { HostSettings } from '../../../src/host/settings.js';
import type { MissingSource } from '../../../src/subject/sources.js';
import type { Volume } from '../host-diagnostics/volume.js';
import type { ProcessStatus } from '../processes/status.js';

export interface ImplicitLayout {
  readonly name: string;
  readonly host?: Pick<HostSettings, 'name' | 'address' | 'sudo' | 'systemd'>;
  /** Set if a declared service runs on the host. */
  readonly isShared?: boolean;
  readonly hasKubernetes?: boolean;
  /** What the configuration keeps Medic from reading, and what would change that. */
  readonly lack?: { readonly name: string; readonly reason: string; readonly advice: string };
}

/** Includes the layout, so that a ticket can be replayed without medic.yaml. */
export interface ImplicitState extends ImplicitLayout {
  readonly at: Instant;
  readonly survey?: Reading<Survey>;
}

export interface Survey {
  /** Those that are down come first. `null` if systemd did not answer. */
  readonly units: readonly Unit[] | null;
  readonly disks: readonly Disk[];
  readonly canReadJournal: boolean;
}

export interface Unit {
  /** With the `.service` suffix, so that it differs from the name of the host. */
  readonly name: Target;
  readonly aliases: readonly string[];
  /** Set for a unit that is meant to exit. */
  readonly isJob: boolean;
  readonly process: ProcessStatus;
}

export interface Disk extends Pick<Volume, 'mount' | 'size' | 'free'> {
  readonly usedPercent: number;
  readonly inodePercent: number;
}

export const getSurvey = ({ survey }: ImplicitState): Survey | undefined => (survey?.known ? survey.value : undefined);

export const listUnits = (state: ImplicitState): readonly Unit[] => getSurvey(state)?.units ?? [];

export const findUnit = (state: ImplicitState, name: Target): Unit | undefined =>
  listUnits(state).find((unit) => unit.name === name);

export const isDown = ({ process }: Unit): boolean => process.state !== 'running';

export function listMissingSources({ lack, survey, host }: ImplicitState): MissingSource[] {
  if (lack) return [{ name: lack.name, reason: lack.reason, unavailable: true }];
  if (!survey || !host) return [];
  if (!survey.known) return [{ name: host.name, reason: survey.reason, unavailable: false }];
  const { units, disks, canReadJournal } = survey.value;
  return [
    ...(units ? [] : [{ name: 'the units', reason: 'systemd did not answer' }]),
    ...(disks.length > 0 ? [] : [{ name: 'the disks', reason: '`df` did not answer' }]),
    ...(canReadJournal ? [] : [{ name: 'the journal', reason: 'there is none, or it needs `medic access read`' }]),
  ].map((source) => ({ ...source, unavailable: true }));
}

const SYSTEM_UNIT =
  /^(systemd-|dbus|.*getty|(sshd?|crond?|atd|rsyslog|polkit|auditd|irqbalance|snapd|udisks2|multipathd|unattended-upgrades)\.)/;
const MAX_NODES = 10;

/**
 * Lists the units that are compared and repaired as nodes. Beside a declared service there are none, because a step on
 * a subject's own node is presumed to leave its neighbours alone.
 */
export const listNodeUnits = (state: ImplicitState): readonly Unit[] =>
  listUnits(state)
    .filter((unit) => !state.isShared && (isDown(unit) || !SYSTEM_UNIT.test(unit.name)))
    .slice(0, MAX_NODES);
