import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { Service } from '../processes/manager.js';
import { LIST_NFT, NFT } from './firewall/nftables.js';
import { LINK_STATUS_COMMAND, parseUnstableLinks, type UnstableLink } from './link.js';
import { LIST_QUEUES } from './queue.js';
import { parseRoundTrips, ROUND_TRIPS_COMMAND, type RoundTrips } from './round-trips.js';
import { type ChangedSetting, DROP_IN_SETTINGS_COMMAND, parseChangedSettings } from './setting.js';
import type { HostTraffic } from './traffic.js';
import { buildFindStraysCommand, HOLDING_DIR, parseVolumes, type StrayFile, type Volume } from './volume.js';

/** Paths of the CPU pressure (PSI) files, for hosts with only cgroup v2 and for hybrid hosts that also have v1. */
const PRESSURE_FILES = ['/sys/fs/cgroup', '/sys/fs/cgroup/unified'].map(
  (tree) => `${tree}/system.slice/*.service/cpu.pressure`,
);

/** Command that reads how long each unit waits for CPU. Requires Linux 4.20 or later. */
const CPU_PRESSURE_COMMAND = `grep -s some ${PRESSURE_FILES.join(' ')}`;

const PRESSURE_LINE = /\/([^/]+)\.service\/cpu\.pressure:some avg10=([\d.]+)/g;
/** Minimum CPU pressure worth reporting, in percent. Lower values are normal. */
export const MIN_PRESSURE_PERCENT = 20;

/**
 * Host conditions that may disrupt its services or their traffic. Plain data, because it is stored in the cluster
 * state.
 */
export interface HostState {
  /** Omitted in cluster states that earlier releases stored. */
  readonly traffic?: HostTraffic;
  readonly links: readonly UnstableLink[];
  readonly volumes: readonly Volume[];
  /** Large non-data files on a nearly full data volume. Omitted if no data volume is nearly full. */
  readonly strays?: readonly StrayFile[];
  readonly roundTrips?: RoundTrips;
  /** Percentage of the last 10 seconds that each unit spent runnable but waiting for CPU. */
  readonly waiting?: Readonly<Record<string, number>>;
  readonly settings?: readonly ChangedSetting[];
}

/**
 * Builds one command that reads the whole host state. Listing the firewall requires root. The programs' command lines
 * are listed because they reveal the data directories. `tc` is called by its full path, because it may not be on the
 * login user's PATH.
 */
export const buildHostStateQuery = (
  { host, sudo }: Pick<Service, 'host' | 'sudo'>,
  programs: readonly string[] = [],
): ShellCall => ({
  kind: 'shell',
  host,
  command: `${programs.length > 0 ? `ps -ww -o args= -C ${programs.join()}; ` : ''}${buildIptablesSaveCommand({ sudo })}; ls ${NFT}; /sbin/tc qdisc show; ${ROUND_TRIPS_COMMAND}; ${CPU_PRESSURE_COMMAND}; ${LINK_STATUS_COMMAND}; ${DROP_IN_SETTINGS_COMMAND}; df -Pk`,
});

/** `iptables-save` prints nothing for an empty firewall, so the command prints `COMMIT` to show that it ran. */
export const buildIptablesSaveCommand = ({ sudo }: Pick<Service, 'sudo'>): string =>
  `${sudo ? 'sudo -n ' : ''}iptables-save -c && echo COMMIT`;

/** Builds the query for firewall rules that `iptables-save` does not show, on a host that has `nft`. */
export const buildNftQuery = ({ host, sudo }: Pick<Service, 'host' | 'sudo'>): ShellCall => ({
  kind: 'shell',
  host,
  command: `${sudo ? 'sudo -n ' : ''}${LIST_NFT}`,
});

/** Builds the query for what can delay packets: `NFQUEUE` rules and traffic shapers. */
export const buildQueuesQuery = ({ host, sudo }: Pick<Service, 'host' | 'sudo'>): ShellCall => ({
  kind: 'shell',
  host,
  command: `${buildIptablesSaveCommand({ sudo })}; ${LIST_QUEUES}`,
});

export const buildStrayFilesQuery = (host: string, volume: Volume): ShellCall => ({
  kind: 'shell',
  host,
  command: buildFindStraysCommand(volume),
});

export const findFullVolume = (host: HostState | null, minFreeRatio: number): Volume | undefined =>
  host?.volumes.find(({ data, size, free }) => data.length > 0 && free < minFreeRatio * size);

/** Parses the output of `buildHostStateQuery`. */
export function parseHostState(output: string, dataDirs: readonly string[] = []): HostState {
  const roundTrips = parseRoundTrips(output);
  const waiting = parseCpuPressure(output);
  const settings = parseChangedSettings(output);
  return {
    links: parseUnstableLinks(output),
    volumes: parseVolumes(output, dataDirs).filter(isRelevantVolume),
    ...(roundTrips && { roundTrips }),
    ...(waiting && { waiting }),
    ...(settings.length > 0 && { settings }),
  };
}

/** Only volumes that hold data or could receive moved files are kept, so that stored states stay small. */
const isRelevantVolume = ({ data, mount }: Volume): boolean =>
  data.length > 0 || mount === '/' || HOLDING_DIR.startsWith(mount);

/**
 * Returns the CPU pressure of each unit that reached `MIN_PRESSURE_PERCENT`, as a percentage of the last 10 seconds.
 * Returns `null` if the host does not track CPU pressure.
 */
export function parseCpuPressure(output: string): Readonly<Record<string, number>> | null {
  const units = [...output.matchAll(PRESSURE_LINE)].map(([, unit = '', share]) => [unit, Number(share)] as const);
  return units.length === 0 ? null : Object.fromEntries(units.filter(([, share]) => share >= MIN_PRESSURE_PERCENT));
}
