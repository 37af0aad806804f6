import { isDeepStrictEqual } from 'node:util';
import type { Cause } from '../../../src/domain/diagnosis/cause.js';
import type { SubjectObserver } from '../../../src/subject/observer.js';
import type { OpenDeps } from '../../../src/subject/type.js';
import { isDown, isReachable } from '../node-view.js';
import type { Service } from '../processes/manager.js';
import { getRecentFailure, HOST_QUERY_TIMEOUT_MS } from '../processes/observe.js';
import { observeHostStates } from './observe.js';
import type { Member } from './traffic.js';
import { findUnit, getMinFreeRatio, type HostsState, type HostView, listOnePerHost } from './view.js';

type Observe<P> = SubjectObserver<P>['observe'];

export interface InspectionOptions<P> extends Pick<OpenDeps, 'hosts' | 'now'> {
  readonly sampleMs: number;
  listMembers(state: P): readonly Member[];
  /** Checks whether a host could explain anything in this state. By default, every ticket has the hosts inspected. */
  isNeeded?(state: P): boolean;
}

/** How long inspections go on after they were last needed, because a network fault can come and go. */
const STAYS_NEEDED_MS = 5 * 60_000;

/**
 * The cluster is read again only if the inspection ends at least this share of the age limit after the first read did.
 * Otherwise a second read would not be much fresher.
 */
const MIN_WAITING_SHARE = 0.25;

/** Adds what was found on the hosts to a ticket's cluster state. Routine samples do not inspect hosts. */
export function inspectHosts<P extends HostsState>(
  observe: Observe<P>,
  view: HostView<P>,
  { hosts, now, sampleMs, listMembers, isNeeded = () => true }: InspectionOptions<P>,
): Observe<P> {
  const refused = new Set<string>();
  let last: P | null = null;
  let neededUntilMs = Number.NEGATIVE_INFINITY;
  return async (...[tier, signal, proving, scope, suspects]) => {
    const read = async () => {
      last = await observe(tier, signal, proving, scope, suspects);
      return { state: last, endedMs: now() };
    };
    if (tier !== 'placement' || scope) return (await read()).state;
    const plan = (state: P) => {
      const forTicket = isNeeded(state) || now() < neededUntilMs ? (state.units ?? []) : [];
      const services = proving ? selectForVerification(view, state, proving) : forTicket;
      return { services, members: services.length > 0 ? listMembers(state) : [] };
    };
    const startedMs = now();
    const early = last && plan(last);
    const reading = read();
    // A slow host may be the cause of another node's symptoms, unless that node's own process is down.
    const isAwaited = async (host: string) => {
      if (!suspects?.length) return true;
      const { state } = await reading;
      if (suspects.some((node) => findUnit(state, node)?.host === host)) return true;
      const areDown = suspects.map((node) => view.find(state, node)).every((status) => status && isDown(status));
      return !areDown && !getRecentFailure(hosts.get(host), now());
    };
    const inspect = async (planned: ReturnType<typeof plan>) =>
      observeHostStates({
        ...planned,
        programs: view.programs,
        minFreeRatio: getMinFreeRatio(view),
        refused,
        hosts,
        clock: now,
        timeoutMs: Math.max(sampleMs, HOST_QUERY_TIMEOUT_MS),
        signal,
        isAwaited,
      });
    // An inspection can take several rounds of commands, so it starts at once, from the previous sample's members.
    const [first, foundEarly] = await Promise.all([reading, early && inspect(early)]);
    if (isNeeded(first.state)) neededUntilMs = now() + STAYS_NEEDED_MS;
    const planned = plan(first.state);
    if (planned.services.length === 0) return first.state;
    const found = foundEarly && isDeepStrictEqual(early, planned) ? foundEarly : await inspect(planned);
    // The policy rejects a state that is over three samples old, so allow two. It does not use verification samples.
    const maxAgeMs = 2 * sampleMs;
    const hasAged = !proving && now() - startedMs > maxAgeMs && now() - first.endedMs >= MIN_WAITING_SHARE * maxAgeMs;
    const { state } = hasAged ? await read() : first;
    return { ...state, hosts: found };
  };
}

/**
 * How many other hosts are inspected while the repair of each cause is verified. Comparing round-trip times takes two,
 * and a spare in case one does not respond.
 */
const COMPARISON_HOSTS: Readonly<Record<string, number>> = {
  'packet-filter': 3,
  'slow-queue': 3,
  'link-flapping': 0,
};

function selectForVerification<P extends HostsState>(view: HostView<P>, state: P, cause: Cause): readonly Service[] {
  const { units = [] } = state;
  const own = units.find(({ node }) => node === cause.target);
  const count = cause.class === 'disk-full' && !view.disk.reported ? 0 : COMPARISON_HOSTS[cause.class];
  if (!own || count === undefined) return [];
  const answers = ({ node }: Service) => Number(isReachable(view.find(state, node)?.contact ?? 'unknown'));
  const others = units.filter(({ host }) => host !== own.host).sort((a, b) => answers(b) - answers(a));
  return [own, ...listOnePerHost(others).slice(0, count)];
}
