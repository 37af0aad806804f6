import type { z } from 'zod';
import { instant } from '../../../src/domain/ids.js';
import {
  gap,
  getValueOrNull,
  isUnavailable,
  known,
  mapReading,
  type Reading,
} from '../../../src/domain/monitor/reading.js';
import type { ObservationTier } from '../../../src/subject/observer.js';
import type { TikvInventory } from '../inventory.js';
import { isResponding } from '../state/lookup.js';
import type { EtcdHealth, PdMember, Reachability } from '../state.js';
import { createCachedQuery } from './cached-query.js';
import type { HttpOutcome } from './http.js';
import { describeOutcome } from './pd-client.js';
import { getReadingOrigin, type PdReader, parseWithSchema, readPd } from './pd-readings.js';
import { etcdHealthSchema, membersHealthSchema, statusSchema } from './pd-schemas.js';
import type { PortMemory } from './port-memory.js';

type Member = TikvInventory['pd'][number];

/** Fetches a PD member's status and etcd health. Both endpoints work even when PD has no leader. */
export async function observePdMember(
  reader: PdReader,
  { name, clientUrl }: Member,
  signal?: AbortSignal,
): Promise<Omit<PdMember, 'witness'>> {
  const [status, health] = await Promise.all([
    queryMemberDirectly(reader, name, STATUS_PATH, signal),
    queryMemberDirectly(reader, name, HEALTH_PATH, signal),
  ]);
  return {
    name,
    clientUrl,
    reach: known(toReachability(status.outcome), status.seen),
    startedAt: parseStartTime(status),
    quorum: parseEtcdHealth(health),
  };
}

export interface MemberQueryOptions {
  /** Cache lifetime of the member's start time. */
  readonly everyMs: number;
  readonly ports: PortMemory;
  /** True if an operator configured this address. Silence is then a failure even if it has never responded. */
  readonly isGiven: boolean;
}

/**
 * Creates a query for one PD member that needs half the requests of `observePdMember`. The etcd health response also
 * shows that the process is reachable, and the start time is fetched again only after `everyMs`.
 */
export function createMemberQuery(
  reader: PdReader,
  { name, clientUrl }: Member,
  { everyMs, ports, isGiven }: MemberQueryOptions,
) {
  const startedAt = createCachedQuery({ everyMs, clock: reader.clock }, async (signal) =>
    parseStartTime(await queryMemberDirectly(reader, name, STATUS_PATH, signal)),
  );
  return async (tier: ObservationTier, signal?: AbortSignal): Promise<Omit<PdMember, 'witness'>> => {
    const query = async () => {
      const { outcome, seen } = await queryMemberDirectly(reader, name, HEALTH_PATH, signal);
      const quorum = parseEtcdHealth({ outcome, seen });
      const reach = toReachability(outcome);
      // A 503 with an etcd health body means that the process is running but has no quorum, so count it as reachable.
      const isItself = quorum.known && reach.kind === 'answers';
      return known({ reach: isItself ? { ...reach, status: 200 } : reach, quorum }, seen);
    };
    const isOpen = ({ reach }: { readonly reach: Reachability }) => isResponding(reach);
    const pulse = isGiven ? await query() : await ports.query({ port: `pd ${clientUrl}`, query, isOpen });
    if (!pulse.known) return { name, clientUrl, reach: pulse, startedAt: pulse, quorum: pulse };
    const { reach, quorum } = pulse.value;
    const start =
      reach.kind === 'answers'
        ? await startedAt(tier, signal)
        : gap('the member is not responding', getReadingOrigin(pulse));
    return { name, clientUrl, reach: { ...pulse, value: reach }, startedAt: start, quorum };
  };
}

/** Fetches PD's own health report for members that Medic cannot reach. */
export async function fillMemberHealthFromPd<T extends Pick<PdMember, 'name' | 'reach' | 'quorum'>>(
  reader: PdReader,
  members: readonly T[],
  signal?: AbortSignal,
): Promise<readonly T[]> {
  if (!members.some(({ reach }) => isUnavailable(reach))) return members;
  const healthReading = await readPd(reader, '/health', membersHealthSchema, signal);
  return members.map((member) => {
    if (!isUnavailable(member.reach)) return member;
    const healthy = getValueOrNull(healthReading)?.find(({ name }) => name === member.name)?.health;
    if (!healthReading.known || healthy === undefined) return member;
    const quorum = mapReading(healthReading, () => ({ healthy, reason: healthy ? '' : 'unhealthy according to PD' }));
    return { ...member, quorum };
  });
}

const STATUS_PATH = '/pd/api/v1/status';
const HEALTH_PATH = '/health';

async function queryMemberDirectly({ pd, clock }: PdReader, name: string, path: string, signal?: AbortSignal) {
  const outcome = await pd.requestMember(name, { method: 'GET', path, signal });
  return { outcome, seen: { at: instant(clock()), source: `${name} GET ${path}` } };
}

type MemberAnswer = Awaited<ReturnType<typeof queryMemberDirectly>>;

export function toReachability(outcome: HttpOutcome): Reachability {
  switch (outcome.kind) {
    case 'answered':
      return { kind: 'answers', status: outcome.status, ms: outcome.ms };
    case 'refused':
      return { kind: 'refused' };
    case 'silent':
      return { kind: 'silent', afterMs: outcome.afterMs, connected: outcome.connected };
    case 'broken':
      return { kind: 'broken', why: outcome.why };
  }
}

const parseStartTime = (answer: MemberAnswer): Reading<string> =>
  mapReading(parseBody(answer, [200], statusSchema), ({ start_timestamp }) => instant(start_timestamp * 1_000));

const parseEtcdHealth = (answer: MemberAnswer): Reading<EtcdHealth> =>
  mapReading(parseBody(answer, [200, 503], etcdHealthSchema), ({ health, reason }) => ({
    healthy: health === 'true',
    reason,
  }));

function parseBody<T>({ outcome, seen }: MemberAnswer, statuses: readonly number[], schema: z.ZodType<T>): Reading<T> {
  if (outcome.kind !== 'answered' || !statuses.includes(outcome.status)) return gap(describeOutcome(outcome), seen);
  const parsed = parseWithSchema(schema, outcome.body);
  return parsed.ok ? known(parsed.value, seen) : gap(parsed.why, seen);
}
