import { gap, type Reading } from '../../../src/domain/monitor/reading.js';
import type { ProcessStatus } from '../../shared/processes/status.js';
import { isFailing, troubleOfClients } from '../picture/clients.js';
import type { Clients, Vitals } from '../picture.js';

/** Lost time from this share of the deadline on makes silence worthless as a sign. */
const WORTHLESS_SHARE = 0.25;

export interface OwnStall {
  readonly lostMs: number;
  readonly requestMs: number;
  /** Why everything is late on this machine, in words. Absent: it is not. */
  readonly busy?: string;
}

type Seen = Omit<Vitals, 'trends'>;

/**
 * Takes back what this process may have done to itself: silence of a port and failures of the probe become gaps when its own
 * loop stood still for much of the time, or when the machine is too busy. A refused connection stays what it is, and so does
 * the silence of a process that does not run by the word of its host.
 */
export function withoutOwnStall<T extends Seen>(vitals: T, { lostMs, requestMs, busy }: OwnStall): T {
  const stood =
    lostMs < WORTHLESS_SHARE * requestMs ? undefined : `Medic itself stood still for ${lostMs} ms meanwhile`;
  const reason = busy ?? stood;
  if (reason === undefined) return vitals;
  const doubted = <T>(reading: Reading<T>, isDoubtful: (value: T) => boolean): Reading<T> =>
    reading.known && isDoubtful(reading.value)
      ? gap(reason, { at: reading.observedAt, source: reading.source })
      : reading;
  const isSilent = ({ kind }: { readonly kind: string }) => kind === 'silent';
  // The leader was not heard of in time: that the members see a quorum does not make it silent.
  const isUnheard = !vitals.leadership.known;
  return {
    ...vitals,
    pd: vitals.pd.map((member) => {
      if (isDown(member.witness)) return member;
      const isHalfHeard = isUnheard && member.quorum.known && member.quorum.value.healthy;
      return {
        ...member,
        reach: doubted(member.reach, (value) => isHalfHeard || isSilent(value)),
        quorum: doubted(member.quorum, () => isHalfHeard),
      };
    }),
    stores: vitals.stores.map((store) =>
      isDown(store.witness)
        ? store
        : { ...store, reach: doubted(store.reach, isSilent), clientPort: doubted(store.clientPort, isSilent) },
    ),
    probe: doubted(vitals.probe, ({ regionsFailed }) => regionsFailed > 0),
    ...(busy !== undefined && vitals.clients ? { clients: doubted(vitals.clients, isAnyTroubled) } : {}),
  };
}

/** A store that was just started leads nothing and serves nobody, which is no trouble. */
const isAnyTroubled = (clients: Clients): boolean =>
  Object.values(clients).some((served) => isFailing(served.now) || (troubleOfClients(served) ?? 'ok') !== 'ok');

/** Frozen or ended, by the word of its host: no load explains that. */
const isDown = (witness: Reading<ProcessStatus>): boolean => witness.known && witness.value.state !== 'running';

/** Something is down for certain, and may be the cause of all that is late. */
export const isSomethingDown = ({ pd, stores }: Pick<Seen, 'pd' | 'stores'>): boolean =>
  [...pd, ...stores].some(({ witness, reach }) => isDown(witness) || (reach.known && reach.value.kind === 'refused'));
