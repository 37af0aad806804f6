import type { ServiceNode } from '../src/domain/approval/services.js';
import {
  findLeaseRefusal,
  type LeaseRefusal,
  type LeaseRequest,
  type LeaseResponse,
} from '../src/domain/dispatch/lease.js';
import { getActionSubject, type Instant, instant } from '../src/domain/ids.js';
import type { GateActivities, GateRequest, StepRef } from '../workflows/activity-contract.js';
import type { DispatcherPort, GatePort } from '../workflows/contract.js';
import { getCurrentRunId, journalKey } from './run-id.js';
import { getSubjectContext, type SubjectContexts } from './subject-context.js';

export interface GateDeps {
  readonly subjectContexts: SubjectContexts;
  readonly dispatcher: Pick<DispatcherPort, 'read' | 'lease' | 'release'>;
  readonly gate: GatePort;
  readonly now: () => number;
}

/** All of these activities are short and safe to retry. */
export function createGateActivities({ subjectContexts, dispatcher, gate, now }: GateDeps): GateActivities {
  return {
    /** The services' own rules are read first, so that a frozen service takes no slot, and again once it has one. */
    async gate({ plan, across, nextTargets, ...step }) {
      const [run, subject, at] = [getCurrentRunId(), getActionSubject(step), instant(now())];
      const request: LeaseRequest = { ...step, run, key: journalKey(run, step), isLockedByGate: true };
      const own = across
        ? await findRefusalAcross(dispatcher, request, across, at)
        : findLeaseRefusal(await dispatcher.read(subject), request, at);
      if (own) return { granted: false, ...own };
      const { ticket, target, forMs } = step;
      const { places, ...terms } = plan ?? {
        places: [target],
        unattended: [],
        verifyMs: 0,
        isCritical: false,
        since: at,
      };
      const hosts = listMachines(
        subjectContexts,
        across?.places ?? places.map((one) => ({ service: subject, target: one })),
      );
      const locks = { hosts, ...(across && { services: listServices(across.remaining) }) };
      const refusal = await gate.requestSlot({ ticket, run, subject, target, forMs, ...locks, ...terms });
      if (refusal) return { granted: false, ...refusal, isAtGate: true };
      const lease = (one: LeaseRequest) => (across ? leaseAcross(dispatcher, one, across) : dispatcher.lease(one));
      const next = await Promise.all(
        listNextSteps(run, { ...step, nextTargets }).map((one) => lease({ ...request, ...one })),
      );
      return { ...(next.find(({ granted }) => !granted) ?? (await lease(request))), isAtGate: true };
    },
    async release({ unused, others = [], ...acting }) {
      const run = getCurrentRunId();
      await Promise.all([
        ...[getActionSubject(acting), ...others].flatMap((subject) => [
          dispatcher.release({ subject, run, ...(unused && { unused: journalKey(run, unused) }) }),
          ...(unused ? listNextSteps(run, unused) : []).map(({ key }) =>
            dispatcher.release({ subject, run, unused: key }),
          ),
        ]),
        gate.tell({ kind: 'acted', ticket: acting.ticket, run }),
      ]);
    },
    leaveGate: ({ ticket }) => gate.tell({ kind: 'left', ticket, run: getCurrentRunId() }),
    suspend: (harm) => gate.tell({ kind: 'harmed', ...harm }),
    listEndedTickets: (tickets) => gate.listEnded(tickets),
  };
}

const listNextSteps = (run: string, { nextTargets = [], ...ref }: StepRef) =>
  nextTargets.map((target, at) => ({ target, key: journalKey(run, { ...ref, step: ref.step + at + 1 }) }));

/** A place that medic.yaml does not list as a host cannot be shared, and the lock on the service covers it. */
const listMachines = (contexts: SubjectContexts, places: readonly ServiceNode[]): string[] => [
  ...new Set(places.flatMap(({ service, target }) => getSubjectContext(contexts, service).machines?.get(target) ?? [])),
];

type Across = NonNullable<GateRequest['across']>;

const listServices = (nodes: readonly ServiceNode[]): string[] => [...new Set(nodes.map(({ service }) => service))];

const listTargets = (nodes: readonly ServiceNode[], name: string): string[] =>
  nodes.flatMap(({ service, target }) => (service === name ? target : []));

/** A plan waits for all its services, so that it does not stop half way. A frozen service's tickets run nothing. */
async function findRefusalAcross(
  dispatcher: GateDeps['dispatcher'],
  request: LeaseRequest,
  { remaining }: Across,
  at: Instant,
): Promise<LeaseRefusal | null> {
  const nodes = [...remaining, { service: getActionSubject(request), target: '' }];
  const refusals = listServices(nodes).map(async (service) => {
    const state = await dispatcher.read(service);
    return listTargets(nodes, service)
      .flatMap((target) => findLeaseRefusal(state, { ...request, target }, at) ?? [])
      .map((refusal) => ({ ...refusal, reason: `${service}: ${refusal.reason}` }));
  });
  return (await Promise.all(refusals)).flat()[0] ?? null;
}

/** The fleet's gate has locked all the services at once, so these leases cannot wait for another ticket's. */
async function leaseAcross(
  dispatcher: GateDeps['dispatcher'],
  request: LeaseRequest,
  { owner, disturbed }: Across,
): Promise<LeaseResponse> {
  const lease = async (subject: string): Promise<LeaseResponse> => {
    const disturbs = listTargets(disturbed, subject);
    const answer = await dispatcher.lease({
      ...request,
      subject,
      ...(subject !== owner && { target: disturbs[0] ?? '', action: `${request.action} of ${owner}` }),
      ...(subject !== getActionSubject(request) && disturbs.length > 0 && { disturbs }),
    });
    return answer.granted ? answer : { ...answer, reason: `${subject}: ${answer.reason}` };
  };
  const answers = await Promise.all(
    listServices(disturbed)
      .filter((name) => name !== owner)
      .map(lease),
  );
  return answers.find(({ granted }) => !granted) ?? lease(owner);
}
