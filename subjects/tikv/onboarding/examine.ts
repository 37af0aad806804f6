import { type Finding, fix, formatFindingError, ok, unreachable } from '../../../src/domain/finding.js';
import type { Reading } from '../../../src/domain/monitor/reading.js';
import { type DiscoveredCluster, discover } from '../observe/discover.js';
import { type HttpAccess, type HttpOutcome, sendHttpRequest } from '../observe/http.js';
import { describeOutcome } from '../observe/pd-client.js';
import { PROFILES } from '../profiles.js';
import type { TikvSettings } from '../settings.js';
import { hasMixedVersions } from '../state/versions.js';

export interface ClusterDeps {
  readonly access: (subject: TikvSettings) => Promise<HttpAccess>;
  /** Returns the current time in epoch milliseconds. */
  readonly now: () => number;
}

const { requestMs } = PROFILES.real.watch;

/**
 * Maximum acceptable clock skew. With more skew, log timestamps and heartbeat ages can no longer be compared with
 * Medic's own clock.
 */
const CLOCK_TOLERANCE_MS = 2_000;

/**
 * The PD and TiKV version that Medic was tested against. Other versions may work, but compatibility with older versions
 * is less certain.
 */
const TESTED_VERSION = { major: 8, minor: 5 };
const OLDEST_SUPPORTED_VERSION = { major: 6, minor: 5 };

/**
 * Checks a cluster's PD: whether it is readable, whether all endpoints belong to one cluster, and its quorum, versions
 * and clocks.
 */
export async function examineCluster(subject: TikvSettings, deps: ClusterDeps): Promise<Finding[]> {
  const access = await deps.access(subject).catch((error: unknown) => formatFindingError(error));
  if (typeof access === 'string') return [fix(`${subject.name} access`, access)];
  const endpoints = await Promise.all(subject.pd.endpoints.map((origin) => observeEndpoint(origin, access, deps.now)));
  const found = await discover({
    endpoints: subject.pd.endpoints,
    access: () => access,
    requestMs,
    clock: deps.now,
    hostNames: new Map(subject.hosts.map(({ name, address }) => [address, name])),
  });
  return [
    checkEndpoints(subject.name, endpoints),
    ...checkCluster(subject.name, endpoints, found),
    ...(found.known ? await checkMembers(subject.name, found.value, { access, now: deps.now }) : []),
  ];
}

interface Endpoint {
  readonly origin: string;
  readonly outcome: HttpOutcome;
  /** Cluster ID from the endpoint's member list, or `null` if it reported none. */
  readonly clusterId: string | null;
}

async function observeEndpoint(origin: string, access: HttpAccess, now: () => number): Promise<Endpoint> {
  const outcome = await sendHttpRequest({
    origin,
    method: 'GET',
    path: '/pd/api/v1/members',
    deadlineMs: requestMs,
    access,
  });
  const found = await discover({
    endpoints: [origin],
    access: () => access,
    requestMs,
    clock: now,
    hostNames: new Map(),
  });
  return { origin, outcome, clusterId: found.known ? found.value.clusterId : null };
}

function checkEndpoints(name: string, endpoints: readonly Endpoint[]): Finding {
  const check = `${name} endpoints`;
  const endpointTexts = endpoints.map(({ origin, outcome }) =>
    outcome.kind === 'answered' && outcome.status === 200
      ? `${origin} responds`
      : `${origin}: ${describeOutcome(outcome)}`,
  );
  const silent = endpoints.filter(({ outcome }) => outcome.kind !== 'answered');
  return silent.length === 0 ? ok(check, endpointTexts.join(', ')) : unreachable(check, endpointTexts.join(', '));
}

function checkCluster(name: string, endpoints: readonly Endpoint[], found: Reading<DiscoveredCluster>): Finding[] {
  if (!found.known) return [unreachable(`${name} cluster`, `PD cannot be read: ${found.reason}`)];
  const ids = new Map(endpoints.flatMap(({ origin, clusterId }) => (clusterId === null ? [] : [[origin, clusterId]])));
  if (new Set(ids.values()).size > 1) {
    const clusterIdsText = [...ids].map(([origin, id]) => `${origin} belongs to cluster ${id}`).join(', ');
    return [
      fix(
        `${name} cluster`,
        `the endpoints belong to different clusters: ${clusterIdsText}. Give each cluster its own entry under \`subjects\``,
      ),
    ];
  }
  const { clusterId, inventory, versions } = found.value;
  const sizes = `cluster ID ${clusterId}, ${inventory.pd.length} PD members, ${inventory.stores.length} stores`;
  return [ok(`${name} cluster`, sizes), checkVersions(name, versions)];
}

function checkVersions(name: string, { pd, stores }: DiscoveredCluster['versions']): Finding {
  const check = `${name} versions`;
  const all = [...new Set([...pd, ...stores])];
  const versionsText = `PD ${pd.join(', ')}, TiKV ${stores.join(', ') || 'unknown'}`;
  const old = all.filter((version) => isOlderThan(version, OLDEST_SUPPORTED_VERSION));
  if (old.length > 0) return fix(check, `${versionsText}: Medic supports v6.5 and later. Upgrade the older nodes`);
  if (hasMixedVersions({ pd, stores }))
    return fix(
      check,
      `${versionsText}: the versions differ. Finish the upgrade first, or Medic might open tickets when nodes restart`,
    );
  const isKnown = all.every(
    (version) => !isOlderThan(version, TESTED_VERSION) && version.startsWith(`v${TESTED_VERSION.major}.`),
  );
  return ok(check, isKnown ? versionsText : `${versionsText}, untested (Medic is tested against v8.5)`);
}

function isOlderThan(version: string, { major, minor }: typeof TESTED_VERSION): boolean {
  const [, x, y] = /^v(\d+)\.(\d+)/.exec(version) ?? [];
  return x !== undefined && (Number(x) < major || (Number(x) === major && Number(y) < minor));
}

interface RequestContext {
  readonly access: HttpAccess;
  readonly now: () => number;
}

async function checkMembers(
  name: string,
  { inventory }: DiscoveredCluster,
  reached: RequestContext,
): Promise<Finding[]> {
  const healthResults = await Promise.all(inventory.pd.map((member) => observeHealth(member, reached)));
  return [checkPdQuorum(name, healthResults), checkClocks(name, healthResults)];
}

interface MemberHealth {
  readonly name: string;
  readonly outcome: HttpOutcome;
  /** Estimate of the member's clock minus Medic's, or `null` if the member reported no time. */
  readonly offsetMs: number | null;
}

async function observeHealth(
  { name, clientUrl }: DiscoveredCluster['inventory']['pd'][number],
  { access, now }: RequestContext,
): Promise<MemberHealth> {
  const began = now();
  const outcome = await sendHttpRequest({
    origin: clientUrl,
    method: 'GET',
    path: '/health',
    deadlineMs: requestMs,
    access,
  });
  return {
    name,
    outcome,
    offsetMs: outcome.kind === 'answered' ? getClockOffsetMs(outcome.date, (began + now()) / 2) : null,
  };
}

/**
 * Estimates a server's clock offset from its `Date` header. The header is truncated to whole seconds, so half a second
 * is added, which limits the error to half a second.
 */
function getClockOffsetMs(date: string | undefined, middle: number): number | null {
  const reportedMs = date === undefined ? Number.NaN : Date.parse(date);
  return Number.isNaN(reportedMs) ? null : Math.round(reportedMs + 500 - middle);
}

function checkPdQuorum(name: string, healthResults: readonly MemberHealth[]): Finding {
  const check = `${name} PD quorum`;
  const bad = healthResults.filter(({ outcome }) => outcome.kind !== 'answered' || outcome.status !== 200);
  const failuresText = bad.map(({ name: member, outcome }) => `${member}: ${describeOutcome(outcome)}`).join(', ');
  const well = healthResults.length - bad.length;
  if (bad.length === 0) return ok(check, `${well} of ${healthResults.length} members report a quorum`);
  const seen = `${well} of ${healthResults.length} members report a quorum; ${failuresText}`;
  return bad.some(({ outcome }) => outcome.kind === 'answered') ? fix(check, seen) : unreachable(check, seen);
}

function checkClocks(name: string, healthResults: readonly MemberHealth[]): Finding {
  const check = `${name} clocks`;
  const clockOffsets = healthResults.flatMap(({ name: member, offsetMs }) =>
    offsetMs === null ? [] : [{ member, offsetMs }],
  );
  if (clockOffsets.length === 0) return unreachable(check, 'no PD member reported its time');
  const offsetsText = clockOffsets
    .map(({ member, offsetMs }) => `${member} ${offsetMs < 0 ? '-' : '+'}${(Math.abs(offsetMs) / 1_000).toFixed(1)} s`)
    .join(', ');
  const seen = `${offsetsText} relative to this machine (estimated, ±0.5 s)`;
  const isOff = clockOffsets.some(({ offsetMs }) => Math.abs(offsetMs) > CLOCK_TOLERANCE_MS);
  return isOff
    ? fix(check, `${seen}: check time synchronization on this machine and on the PD hosts`)
    : ok(check, seen);
}
