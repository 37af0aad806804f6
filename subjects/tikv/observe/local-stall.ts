import { gap, getValueOrNull, type Reading } from '../../../src/domain/monitor/reading.js';
import { describeClientProblem, isFailing } from '../state/clients.js';
import { isNotRunning } from '../state/lookup.js';
import type { ClientStatsByStore, ClusterHealth } from '../state.js';

/**
 * If Medic's own event loop stalls for at least this fraction of the request timeout, a timeout no longer shows that
 * the other side is unresponsive.
 */
const STALL_DEADLINE_RATIO = 0.25;

export interface LocalStall {
  readonly lostMs: number;
  readonly requestMs: number;
  /** If Medic's own machine is overloaded, a description of that overload. */
  readonly busy?: string;
}

type ObservedHealth = Omit<ClusterHealth, 'trends'>;

/**
 * Discards failures that Medic may have caused itself. Port timeouts and failed test requests count as unknown if
 * Medic's event loop stalled or its machine is overloaded. Refused connections are kept, as are timeouts of a process
 * that its host reports as not running.
 */
export function discountLocalStall<T extends ObservedHealth>(health: T, { lostMs, requestMs, busy }: LocalStall): T {
  const stood =
    lostMs < STALL_DEADLINE_RATIO * requestMs ? undefined : `Medic itself stalled for ${lostMs} ms during the check`;
  const reason = busy ?? stood;
  if (reason === undefined) return health;
  const doubted = <T>(reading: Reading<T>, isDoubtful: (value: T) => boolean): Reading<T> =>
    reading.known && isDoubtful(reading.value)
      ? gap(reason, { at: reading.observedAt, source: reading.source })
      : reading;
  const isSilent = ({ kind }: { readonly kind: string }) => kind === 'silent';
  // The PD leader's response may just have been late. If the members report a quorum, do not conclude that the leader
  // is unresponsive.
  const isUnheard = !health.leadership.known;
  return {
    ...health,
    pd: health.pd.map((member) => {
      if (isNotRunning(member)) return member;
      const isPartlyResponding = isUnheard && member.quorum.known && member.quorum.value.healthy;
      return {
        ...member,
        reach: doubted(member.reach, (value) => isPartlyResponding || isSilent(value)),
        quorum: doubted(member.quorum, () => isPartlyResponding),
      };
    }),
    stores: health.stores.map((store) =>
      isNotRunning(store)
        ? store
        : { ...store, reach: doubted(store.reach, isSilent), clientPort: doubted(store.clientPort, isSilent) },
    ),
    probe: doubted(health.probe, ({ regionsFailed }) => regionsFailed > 0),
    ...(busy !== undefined && health.clients ? { clients: doubted(health.clients, hasClientProblems) } : {}),
  };
}

/** A store that just started has no leaders and serves no requests, which is not a problem. */
const hasClientProblems = (clients: ClientStatsByStore): boolean =>
  Object.values(clients).some((served) => isFailing(served.now) || describeClientProblem(served));

/** If a node is definitely down, that outage rather than load on Medic's machine may explain slow responses. */
export const isSomethingDown = ({ pd, stores }: Pick<ObservedHealth, 'pd' | 'stores'>): boolean =>
  [...pd, ...stores].some((node) => isNotRunning(node) || getValueOrNull(node.reach)?.kind === 'refused');
