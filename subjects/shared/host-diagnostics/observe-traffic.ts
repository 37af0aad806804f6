import type { Target } from '../../../src/domain/ids.js';
import { buildShellScript } from '../../../src/util/shell-file.js';
import { MAX_ATTEMPTS_PER_HOST, type Probe, type ProbeResult, parseProbeResults } from './connection-probe.js';
import { type ConnectionHit, mayBlockOutsiders, type Readings, traceConnection } from './firewall/connection.js';
import { evaluateRules, type Trial } from './firewall/findings.js';
import { ANY_ADDRESS, ANY_PORT, parseAddressRange, type Range } from './firewall/packet.js';
import { listRules } from './firewall/ruleset.js';
import { describeShaping, type Shaper } from './queue.js';
import type { Connection, HostTraffic, Member, NetworkReading, QueueFinding, RuleFinding } from './traffic.js';

export interface MeasureOptions {
  readonly members: readonly Member[];
  /** The connections to evaluate. The most relevant come first, because only {@link MAX_CONNECTIONS} are evaluated. */
  readonly connections: readonly Connection[];
  readonly readings: Readings;
  /** Runs a command on a host and returns its output, or `null` if the command did not run. */
  readonly run: (host: string, command: string) => Promise<string | null>;
  /** Reads a host's counters again, at least half a second after the first reading. */
  readonly readAgain: (host: string) => Promise<NetworkReading | null>;
}

/** Maximum number of connections evaluated. Covers a cluster of about 60 TiKV stores. */
const MAX_CONNECTIONS = 4_000;
/** Number of connection attempts needed to detect a rule that drops 25% of packets, with 99% probability. */
const ATTEMPTS_FOR_RANDOM_LOSS = 16;

/**
 * Measures how each host's firewall and traffic shapers affect connections between cluster members. Only connections
 * that a firewall rule may block are tested. Reading packet counters again afterwards takes another remote command, so
 * this is done only on hosts that have such a rule or a shaper.
 */
export async function measureTraffic(options: MeasureOptions): Promise<ReadonlyMap<string, HostTraffic>> {
  const { members, connections, readings } = options;
  const doubtful = connections
    .slice(0, MAX_CONNECTIONS)
    .map((connection): Trial => ({ ...connection, hits: traceConnection(connection, readings), result: null }))
    .filter(({ hits }) => hits.length > 0);
  const trials = await runTrials(doubtful, options.run);
  const hits = trials.flatMap((trial) => trial.hits);
  const later = await readCountersAgain(options, new Set(hits.map(({ host }) => host)));
  const growth = measureGrowth(later);
  const scope = (hit: ConnectionHit) => {
    const reading = readings.get(hit.host);
    return reading ? getScope(hit, members, reading) : 'other';
  };
  const rules = evaluateRules({ trials, growth, scope }).map((rule) =>
    endsAllowlist(rule, options) ? { ...rule, scope: 'other' as const } : rule,
  );
  const skipped = connections.slice(MAX_CONNECTIONS);
  const unreadPeers = findUnreadPeers(options);
  return new Map(
    [...readings].map(([host, reading]) => {
      const own = members.filter((member) => member.host === host);
      const shapers = findShapers(listShapersOnRoutes(reading, members), later.get(host));
      const programs = findQueueRules(
        hits.filter((hit) => hit.host === host),
        growth,
      );
      const traffic: HostTraffic = {
        unreadPeer: unreadPeers.get(host),
        rules: rules.flatMap(({ host: where, ...finding }) => (where === host ? [finding] : [])),
        rulesGap: reading.rulesetGap ?? describeGap(own, reading, skipped),
        mayBlockOutsiders: own.some((member) => mayBlockOutsiders(member, reading)),
        queues: shapers && [...shapers, ...programs],
      };
      return [host, traffic];
    }),
  );
}

/** Finds, for each host, a member at the other end of one of its connections whose firewall was not read in full. */
function findUnreadPeers({ connections, readings }: MeasureOptions): ReadonlyMap<string | null, Target> {
  const isRead = ({ host }: Member) => host !== null && readings.get(host)?.rulesetGap === null;
  const found = new Map<string | null, Target>();
  for (const { from, to } of connections) {
    if (!isRead(to)) found.set(from.host, to.node);
    if (!isRead(from)) found.set(to.host, from.node);
  }
  return found;
}

async function runTrials(trials: readonly Trial[], run: MeasureOptions['run']): Promise<readonly Trial[]> {
  const results = new Map<Trial, ProbeResult | undefined>();
  const hosts = new Set(trials.flatMap(({ from }) => from.host ?? []));
  await Promise.all(
    [...hosts].map(async (host) => {
      const probes = planProbes(trials.filter(({ from }) => from.host === host));
      const output = await run(host, buildProbeCommand(probes));
      const parsed = output === null ? null : parseProbeResults(output, probes);
      for (const [at, { trial }] of probes.entries()) results.set(trial, parsed?.[at]);
    }),
  );
  return trials.map((trial) => ({ ...trial, result: results.get(trial) ?? null }));
}

/** Connections that a rule certainly stops go first. Those beyond `MAX_ATTEMPTS_PER_HOST` are not tested. */
function planProbes(trials: readonly Trial[]) {
  const isCertain = ({ hits }: Trial) => Number(hits.some((hit) => hit.isCertain));
  let total = 0;
  return [...trials]
    .sort((a, b) => isCertain(b) - isCertain(a))
    .flatMap((trial) => {
      const attempts = trial.hits.some(({ rule }) => rule.isRandom) ? ATTEMPTS_FOR_RANDOM_LOSS : 1;
      total += attempts;
      return total > MAX_ATTEMPTS_PER_HOST ? [] : [{ trial, address: trial.to.address, port: trial.to.port, attempts }];
    });
}

async function readCountersAgain(
  { members, readings, readAgain }: MeasureOptions,
  withHits: ReadonlySet<string>,
): Promise<Readings> {
  const hosts = [...readings].flatMap(([host, reading]) =>
    withHits.has(host) || listShapersOnRoutes(reading, members)?.length ? [host] : [],
  );
  const later = await Promise.all(hosts.map(async (host) => [host, await readAgain(host)] as const));
  return new Map(later.flatMap(([host, reading]) => (reading ? [[host, reading]] : [])));
}

function measureGrowth(later: Readings): (hit: ConnectionHit) => number | null {
  const counters = new Map(
    [...later].flatMap(([host, { ruleset }]) =>
      listRules(ruleset).map(({ name, packets }) => [`${host} ${name}`, packets]),
    ),
  );
  return ({ host, rule }) => {
    const now = counters.get(`${host} ${rule.name}`) ?? null;
    return now === null || rule.packets === null ? null : now - rule.packets;
  };
}

/** Covers the interfaces that lead to cluster members. Returns `null` if the shapers cannot be determined. */
function listShapersOnRoutes(
  { shapers, routes }: NetworkReading,
  members: readonly Member[],
): readonly Shaper[] | null {
  const devices = members.map(({ address }) => routes.get(address)?.device);
  const onRoutes = shapers?.filter(({ device }) => devices.includes(device)) ?? null;
  return onRoutes?.length === 0 && shapers?.length && devices.includes(undefined) ? null : onRoutes;
}

function findShapers(shapers: readonly Shaper[] | null, later?: NetworkReading): readonly QueueFinding[] | null {
  if (shapers === null || (shapers.length > 0 && !later?.shapers)) return null;
  return shapers.flatMap((shaper) => {
    const after = later?.shapers?.find(({ name }) => name === shaper.name);
    return after ? [{ name: shaper.name, activity: describeShaping(shaper, after), removal: shaper.removal }] : [];
  });
}

function findQueueRules(
  hits: readonly ConnectionHit[],
  growth: (hit: ConnectionHit) => number | null,
): readonly QueueFinding[] {
  const queueing = hits.filter(({ rule }) => rule.verdict.kind === 'queue');
  return [...new Map(queueing.map((hit) => [hit.rule.name, hit])).values()].map((hit) => {
    const packets = hit.isCertain ? (growth(hit) ?? 0) : 0;
    const activity = packets > 0 ? `passed ${packets} packets to a user-space program` : null;
    return { name: hit.rule.name, activity, removal: hit.rule.removal };
  });
}

function describeGap(
  own: readonly Member[],
  { routes }: NetworkReading,
  skipped: readonly Connection[],
): string | null {
  const foreign = own.find(({ address }) => !routes.get(address)?.isLocal);
  if (foreign)
    return `${foreign.address} is not one of the host's IPv4 addresses, and Medic only evaluates traffic for those addresses`;
  const isSkipped = skipped.some(({ from, to }) => own.includes(from) || own.includes(to));
  return isSkipped ? `Medic evaluates only ${MAX_CONNECTIONS} of the connections between cluster members` : null;
}

/**
 * Determines which traffic would be allowed if a rule were deleted. It does so by testing the rule against variations
 * of the packet that it matched: first with remote addresses outside the cluster, and then with ports that the cluster
 * does not use. A rule that drops packets at random is not access control, so it is always treated as affecting only
 * traffic between cluster members.
 */
function getScope(
  { rule, packet }: ConnectionHit,
  members: readonly Member[],
  { routes }: NetworkReading,
): RuleFinding['scope'] {
  if (rule.isRandom) return 'members';
  const remote = packet.direction === 'in' ? 'source' : 'destination';
  const addresses = members.flatMap(
    ({ address }) => parseAddressRange(routes.get(address)?.address ?? address)?.[0] ?? [],
  );
  const outsiders = listGaps(ANY_ADDRESS, [...addresses, packet[remote][0]]);
  if (outsiders.every((range) => rule.matches({ ...packet, [remote]: range }) === false)) return 'members';
  const service = packet.stage === 'syn' ? 'destinationPort' : 'sourcePort';
  const otherPorts = listGaps(
    ANY_PORT,
    members.flatMap(({ port, otherPorts: others }) => [port, ...others]),
  );
  return otherPorts.every((range) => rule.matches({ ...packet, [service]: range }) === false) ? 'ports' : 'other';
}

/** A rule that closes one host's port is taken to end an allowlist if a member on another host still gets past it. */
function endsAllowlist(
  { scope, connections: blocked }: RuleFinding,
  { members, connections }: MeasureOptions,
): boolean {
  if (scope !== 'ports') return false;
  const hosts = new Map(members.map(({ node, host }) => [node, host]));
  const targets = new Set(blocked.map(({ to }) => hosts.get(to)));
  const sources = new Set(blocked.map(({ from }) => hosts.get(from)));
  const getsPast = ({ from, to }: Connection) =>
    from.host !== null && targets.has(to.host) && !targets.has(from.host) && !sources.has(from.host);
  return targets.size === 1 && connections.some(getsPast);
}

/** Returns the parts of a range that remain after the values are removed. */
function listGaps([first, last]: Range, values: readonly number[]): readonly Range[] {
  const bounds = [first - 1, ...[...values].sort((a, b) => a - b), last + 1];
  return bounds.slice(1).flatMap((end, at) => {
    const start = bounds[at] ?? end;
    return end - start > 1 ? [[start + 1, end - 1] as const] : [];
  });
}

const buildProbeCommand = (probes: readonly Probe[]): string =>
  buildShellScript('subjects/shared/host-diagnostics/connection-probe.sh', {
    addresses: probes.map(({ address }) => address),
    ports: probes.map(({ port }) => port),
    attempts: probes.map(({ attempts }) => attempts),
  });
