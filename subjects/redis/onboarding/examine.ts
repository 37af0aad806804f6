import { type Finding, fix, formatFindingError, ok, unreachable } from '../../../src/domain/finding.js';
import { DEFAULT_WATCH } from '../../../src/domain/profile.js';
import { failure, success } from '../../../src/domain/result.js';
import { formatAddress, parseAddress } from '../../../src/subject/address.js';
import type { DiscoveryDeps } from '../../../src/subject/onboarding.js';
import { openSlots } from '../modes/open-slots.js';
import { type Connection, createRedisConnection, type RedisAccess } from '../observe/connection.js';
import { readAccess } from '../open/access.js';
import type { RedisSettings } from '../settings.js';
import { getLastInfo, listReplicaSets, listSentinelViews, listVersions } from '../state/lookup.js';
import { getDataAfterRestart } from '../state/persistence.js';
import type { RedisState, Server } from '../state.js';
import { DETECTED_MODES } from '../subject.js';
import { describeDeployment, observeRedisOnce } from './observe-once.js';
import { checkPermissions } from './permissions.js';

/** The port has to be assumed, because a server's client list does not show a Sentinel's listening port. */
const DEFAULT_SENTINEL_PORT = '26379';

/** Versions that Medic was tested with. Others may work too. */
const TESTED_VERSIONS = /^(redis (6\.2|[78]\.)|valkey [789]\.)/;

/**
 * Checks which nodes of a Redis deployment respond, whether Medic can read everything it needs, and whether the setup
 * could lose data or page people needlessly.
 */
export async function examineRedis(settings: RedisSettings, deps: DiscoveryDeps): Promise<readonly Finding[]> {
  const { name, redis } = settings;
  const access = await readAccess(redis, deps.env).then(success, (error) => failure(formatFindingError(error)));
  if (!access.ok) return [fix(`${name} access`, access.why)];
  const met = await observeRedisOnce(settings, deps);
  if (!met.known) return [unreachable(`${name} servers`, met.reason)];
  const state = met.value;
  return [
    checkServers(name, state),
    checkVersions(name, state),
    ...(await runConnectionChecks(name, state, access.value)),
    ...checkPersistence(name, state),
    ...listCurrentProblems(name, state),
  ];
}

/** Slot migrations are left out, because a single sample cannot show whether one is stuck. */
const listCurrentProblems = (name: string, state: RedisState): readonly Finding[] =>
  DETECTED_MODES.filter((mode) => mode !== openSlots).flatMap((mode) =>
    mode
      .find(state)
      .slice(0, 1)
      .map(({ message, advice }) => fix(`${name} ${mode.check.name}`, `${message}. ${advice}`)),
  );

function checkServers(name: string, state: RedisState): Finding {
  const silent = [...state.servers, ...state.sentinels].flatMap(({ name: node, reach }) => {
    if (!reach.known) return [`${node}: ${reach.reason}`];
    return reach.value.kind === 'answers' ? [] : [`${node}: ${reach.value.why}`];
  });
  const summary = [describeDeployment(state), ...silent].join('; ');
  return silent.length === 0 ? ok(`${name} servers`, summary) : unreachable(`${name} servers`, summary);
}

function checkVersions(name: string, state: RedisState): Finding {
  const versions = listVersions(state);
  const note = versions.every((version) => TESTED_VERSIONS.test(version)) ? '' : ' (not tested with Medic)';
  return ok(`${name} versions`, `${versions.join(', ')}${note}`);
}

/** One server, preferably a primary, is enough, because the others usually have the same user accounts. */
async function runConnectionChecks(
  name: string,
  { servers, sentinels }: RedisState,
  access: readonly RedisAccess[],
): Promise<readonly Finding[]> {
  const found = servers.filter(({ info }) => info.known);
  const server = found.find(({ info }) => info.known && info.value.role === 'primary') ?? found[0];
  if (!server) return [];
  const timeoutMs = DEFAULT_WATCH.real.requestMs;
  const connection = createRedisConnection({ address: server.address, getCredentials: () => access, timeoutMs });
  try {
    return [
      await checkPermissions(`${name} permissions`, server.name, connection),
      ...(sentinels.length === 0 ? await checkUnknownSentinels(`${name} Sentinels`, connection) : []),
    ];
  } finally {
    connection.close();
  }
}

/** Without persistence, a primary that restarts at once comes back empty, and replicas discard their data. */
function checkPersistence(name: string, state: RedisState): readonly Finding[] {
  const isRisk = (server: Server) =>
    getLastInfo(server)?.role === 'primary' && getDataAfterRestart(server) === 'nothing';
  return listReplicaSets(state).flatMap((set) => {
    const primary = state.servers.find((server) => server.set === set && isRisk(server));
    if (!primary || (getLastInfo(primary)?.replicas.length ?? 0) === 0) return [];
    const when = listSentinelViews(state, set).length > 0 ? ' before Sentinel fails over' : '';
    return [
      fix(
        `${name} data`,
        `${primary.name} has no persistence: if it restarts${when}, it comes back empty and its replicas discard their data. Set \`appendonly yes\`, or disable automatic restarts in its service unit`,
      ),
    ];
  });
}

/** If medic.yaml lists no Sentinel, Medic would not know that it should wait for their failover. */
async function checkUnknownSentinels(check: string, connection: Connection): Promise<readonly Finding[]> {
  const reply = await connection.send(['CLIENT', 'LIST', 'TYPE', 'normal']);
  if (reply.kind !== 'value') return [];
  const lines = String(reply.value)
    .split('\n')
    .filter((line) => /\bname=sentinel-\w+-cmd\b/.test(line));
  const hosts = new Set(lines.map((line) => parseAddress(/\baddr=(\S+)/.exec(line)?.[1] ?? '').host));
  if (hosts.size === 0) return [];
  const likely = [...hosts].map((host) => `redis://${formatAddress({ host, port: DEFAULT_SENTINEL_PORT })}`).join(', ');
  return [
    fix(
      check,
      `Sentinels on ${[...hosts].join(', ')} monitor this server: add one to \`endpoints\` (probably ${likely}), so that Medic waits for their failover`,
    ),
  ];
}
