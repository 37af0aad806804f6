import { instant } from '../../../src/domain/ids.js';
import { gap, known, type Reading } from '../../../src/domain/monitor/reading.js';
import { SUDO_REFUSAL } from '../../../src/domain/text/sudo.js';
import { explainMissingExitCode, runAndCollect } from '../../../src/host/collect.js';
import type { Host } from '../../../src/host/host.js';
import { buildShellScript } from '../../../src/util/shell-file.js';
import { dropStragglers } from '../../../src/util/stragglers.js';
import type { Service } from '../processes/manager.js';
import { LATE_HOST } from '../processes/observe.js';
import { NFT } from './firewall/nftables.js';
import { END_OF_READING, hasNft, isComplete, NFT_FOLLOWS, parseNetworkReading } from './network-reading.js';
import { measureTraffic } from './observe-traffic.js';
import { LIST_QUEUES } from './queue.js';
import {
  buildHostStateQuery,
  buildIptablesSaveCommand,
  buildNftQuery,
  buildStrayFilesQuery,
  findFullVolume,
  type HostState,
  parseHostState,
} from './state.js';
import type { Connection, Member, NetworkReading } from './traffic.js';
import { parseStrayFiles } from './volume.js';

export interface HostStateQuery {
  readonly services: readonly Service[];
  /** See `HostView`. */
  readonly programs?: readonly string[];
  /** Files are searched for on a data volume with less free space than this. */
  readonly minFreeRatio: number;
  readonly members: readonly Member[];
  /**
   * The hosts on which `sudo` has refused a command. If it refused `nft`, the entry is `HOST nft`. The caller
   * keeps this set between calls so that Medic does not try again, because the host logs every refusal.
   */
  readonly refused: Set<string>;
  readonly hosts: ReadonlyMap<string, Host>;
  readonly clock: () => number;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
  /** A host that is not awaited is unknown if it falls behind the others. By default, all are awaited. */
  readonly isAwaited?: (host: string) => Promise<boolean>;
}

/** A node of a large Kubernetes cluster has tens of thousands of rules, which both firewall tools list. */
const MAX_BYTES = 16 * 1024 * 1024;

interface HostReading {
  readonly state: HostState;
  readonly network: NetworkReading;
}

export async function observeHostStates(
  hostQuery: HostStateQuery,
): Promise<Readonly<Record<string, Reading<HostState>>>> {
  const services = new Map(hostQuery.services.map((service) => [service.host, service]));
  const { isAwaited = () => true, clock } = hostQuery;
  const reads = new Map([...services].map(([host, service]) => [host, readHost(hostQuery, service)]));
  const read = (await dropStragglers(reads, isAwaited)).map(
    ([host, reading]) => [host, reading ?? gap(LATE_HOST, { at: instant(clock()), source: host })] as const,
  );
  const traffic = await measureTraffic({
    members: hostQuery.members,
    connections: orderByTrouble(listConnections(hostQuery.members), read),
    readings: new Map(read.flatMap(([host, reading]) => (reading.known ? [[host, reading.value.network]] : []))),
    run: async (host, command) => {
      const answer = await runOnHost(hostQuery, host, command);
      return answer.ok ? answer.output : null;
    },
    readAgain: async (host) => {
      const service = services.get(host);
      return service ? readCounters(hostQuery, service) : null;
    },
  });
  return Object.fromEntries(
    read.map(([host, reading]) => [
      host,
      reading.known ? { ...reading, value: { ...reading.value.state, traffic: traffic.get(host) } } : reading,
    ]),
  );
}

async function readHost(hostQuery: HostStateQuery, service: Service): Promise<Reading<HostReading>> {
  const { host } = service;
  const seen = { at: instant(hostQuery.clock()), source: host };
  const state = buildHostStateQuery(withSudoIfAllowed(hostQuery, service), hostQuery.programs).command;
  const routes = buildRoutesCommand(hostQuery.members.map(({ address }) => address));
  const answer = await readNetwork(hostQuery, service, `${state}; ${routes}`);
  if (!answer.ok) return gap(answer.failure, seen);
  if (SUDO_REFUSAL.test(answer.output)) hostQuery.refused.add(host);
  const { network } = answer;
  const dataDirs = hostQuery.members.flatMap((member) => (member.host === host && member.dataDirs) || []);
  const parsed = parseHostState(answer.output, dataDirs);
  const full = findFullVolume(parsed, hostQuery.minFreeRatio);
  const found = full && (await runOnHost(hostQuery, host, buildStrayFilesQuery(host, full).command));
  return known(
    { state: { ...parsed, ...(found?.ok && full && { strays: parseStrayFiles(found.output, full) }) }, network },
    seen,
  );
}

async function readCounters(hostQuery: HostStateQuery, service: Service): Promise<NetworkReading | null> {
  const iptables = buildIptablesSaveCommand(withSudoIfAllowed(hostQuery, service));
  const answer = await readNetwork(hostQuery, service, `sleep 0.5; ${iptables}; ls ${NFT}`);
  return answer.ok ? answer.network : null;
}

/**
 * Runs `command`, which lists the iptables rules, and reads the `tc` queues and the nftables rules in the same round
 * trip. The nftables rules come last, so that the rest is still usable if their listing times out or is truncated.
 */
async function readNetwork(hostQuery: HostStateQuery, service: Service, command: string) {
  const end = `echo ${END_OF_READING}`;
  const refusalKey = `${service.host} nft`;
  const ifInstalled = service.machine ? '' : `[ -e ${NFT} ] && `;
  const alsoNft = hostQuery.refused.has(refusalKey)
    ? ''
    : `; echo ${NFT_FOLLOWS}; ${ifInstalled}${buildNftQuery(service).command} && ${end}`;
  const answer = await runOnHost(hostQuery, service.host, `${command}; ${LIST_QUEUES}; ${end}${alsoNft}`);
  const [output = '', listing = ''] = answer.output.split(`${NFT_FOLLOWS}\n`);
  if (!answer.ok && !isComplete(output)) return answer;
  if (SUDO_REFUSAL.test(hasNft(output) ? listing : output)) hostQuery.refused.add(refusalKey);
  return { ok: true as const, output, network: parseNetworkReading(output, isComplete(listing) ? listing : null) };
}

const withSudoIfAllowed = ({ refused }: HostStateQuery, { host, sudo }: Service) => ({
  host,
  sudo: sudo && !refused.has(host),
});

type CommandResult = { readonly output: string } & (
  | { readonly ok: true }
  | { readonly ok: false; readonly failure: string }
);

async function runOnHost(
  { hosts, timeoutMs, signal }: HostStateQuery,
  name: string,
  command: string,
): Promise<CommandResult> {
  const host = hosts.get(name);
  if (!host) return { ok: false, output: '', failure: 'Medic has no access to this host' };
  // Merging stderr into stdout keeps their lines in order.
  const request = { command: `exec 2>&1; ${command}`, timeoutMs, maxBytes: MAX_BYTES, canShareConnection: true };
  const { outcome, output } = await runAndCollect(host, request, signal);
  const failure = explainMissingExitCode(outcome);
  return failure === null ? { ok: true, output } : { ok: false, output, failure };
}

function listConnections(members: readonly Member[]): readonly Connection[] {
  const byName = new Map(members.map((member) => [member.node, member]));
  return members.flatMap((from) =>
    from.peers.flatMap((peer) => {
      const to = byName.get(peer);
      return to && to !== from && to.port > 0 ? { from, to } : [];
    }),
  );
}

/** The more hosts report trouble reaching a connection's endpoints, the earlier it comes. */
function orderByTrouble(
  connections: readonly Connection[],
  read: readonly (readonly [string, Reading<HostReading>])[],
): readonly Connection[] {
  const complaints = new Map<string, number>();
  for (const [, reading] of read)
    for (const { address } of (reading.known && reading.value.state.roundTrips?.worst) || [])
      complaints.set(address, (complaints.get(address) ?? 0) + 1);
  const countComplaints = ({ from, to }: Connection) =>
    (complaints.get(from.address) ?? 0) + (complaints.get(to.address) ?? 0);
  return [...connections].sort((a, b) => countComplaints(b) - countComplaints(a));
}

/** Resolves each name on the host and asks its kernel for the route. Sends no packet to the targets. */
const buildRoutesCommand = (names: readonly string[]): string =>
  buildShellScript('subjects/shared/host-diagnostics/routes.sh', { names: [...new Set(names)] });
