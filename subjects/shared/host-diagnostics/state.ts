import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { Service } from '../processes/manager.js';
import { LIST_NFT, NFT } from './firewall/nftables.js';
import { ASK_LINKS, FIND_RESETS, type UnsteadyLink, unsteadyLinksIn } from './link.js';
import { ASK_PRESSURE, pressureIn } from './pressure.js';
import { ASK_ROUND_TRIPS, type RoundTrips, roundTripsIn } from './round-trips.js';
import { ASK_SETTINGS, type ChangedSetting, settingsIn } from './setting.js';
import type { HostTraffic } from './traffic.js';
import { ASIDE, findStrays, type StrayFile, type Volume, volumesIn } from './volume.js';

/** What on a host may stand between its services and others. Plain data: pictures hold it. */
export interface HostState {
  /** What its firewall and queues do to traffic between members. Omitted in cluster states that earlier releases stored. */
  readonly traffic?: HostTraffic;
  readonly links: readonly UnsteadyLink[];
  readonly volumes: readonly Volume[];
  /** On the volumes of its data that are nearly full; absent: none is. */
  readonly strays?: readonly StrayFile[];
  /** Between it and others; absent: it does not tell. */
  readonly roundTrips?: RoundTrips;
  /** By unit, in percent of the last ten seconds: ready to run, and without a processor. Absent: the host does not tell. */
  readonly waiting?: Readonly<Record<string, number>>;
  /** Of how its units are run. Absent: none changed lately. */
  readonly settings?: readonly ChangedSetting[];
}

/**
 * One question for all of it. The packet filter is shown to root only, and says nothing while it is empty; command lines of the programs tell
 * where their data lies. Who logs in need not have the folder of `tc` in his PATH.
 */
export const askHostState = (
  { host, sudo }: Pick<Service, 'host' | 'sudo'>,
  programs: readonly string[],
): ShellCall => ({
  kind: 'shell',
  host,
  command: `ps -ww -o args= -C ${programs.join()}; ${listIptables({ sudo })}; ls ${NFT}; /sbin/tc qdisc show; ${ASK_ROUND_TRIPS}; ${ASK_PRESSURE}; ${ASK_LINKS}; ${ASK_SETTINGS}; df -Pk`,
});

/** `iptables-save` prints nothing for an empty firewall, so the command prints `COMMIT` to show that it ran. */
export const listIptables = ({ sudo }: Pick<Service, 'sudo'>): string =>
  `${sudo ? 'sudo -n ' : ''}iptables-save -c && echo COMMIT`;

/** Rules that `iptables-save` does not show; of a host that has `nft`. */
export const askNft = ({ host, sudo }: Pick<Service, 'host' | 'sudo'>): ShellCall => ({
  kind: 'shell',
  host,
  command: `${sudo ? 'sudo -n ' : ''}${LIST_NFT}`,
});

/** What may have filled a volume. */
export const askForStrays = (host: string, volume: Volume): ShellCall => ({
  kind: 'shell',
  host,
  command: findStrays(volume),
});

/** Units and jobs that change the packet filter: whatever one deletes there they may put back. */
export const askWhoFilters = (host: string): ShellCall => ({
  kind: 'shell',
  host,
  command: 'grep -rls -e iptables -e "nft " /etc/systemd/system /etc/cron.d',
});

/** What takes an interface down again and again. */
export const askWhoResets = (host: string): ShellCall => ({ kind: 'shell', host, command: FIND_RESETS });

const FULL = 0.2;

/** The volume of data that is nearly full; `undefined`: none is. */
export const fullVolume = ({ volumes }: HostState): Volume | undefined =>
  volumes.find(({ data, size, free }) => data.length > 0 && free < FULL * size);

/** What the answer to `askHostState` says. */
export function hostStateIn(output: string): HostState {
  const roundTrips = roundTripsIn(output);
  const waiting = pressureIn(output);
  const settings = settingsIn(output);
  return {
    links: unsteadyLinksIn(output),
    volumes: volumesIn(output).filter(isWorthTelling),
    ...(roundTrips && { roundTrips }),
    ...(waiting && { waiting }),
    ...(settings.length > 0 && { settings }),
  };
}

/** Pictures are kept: only where data lies, and where something could be moved. */
const isWorthTelling = ({ data, mount }: Volume): boolean =>
  data.length > 0 || mount === '/' || ASIDE.startsWith(mount);
