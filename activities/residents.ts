import type { AffectedService } from '../src/domain/approval/proposal.js';
import type { UnitControl } from '../src/policy/unit-commands.js';
import type { NodeDescription } from '../src/subject/members.js';
import type { SubjectContext, SubjectContexts } from './subject-context.js';

/** A search for what runs on the hosts of a step of the service `own`. */
export interface HostSurvey {
  readonly subjectContexts: SubjectContexts;
  readonly own: SubjectContext;
  /** Ends all reads. Whatever has not answered by then is unknown. */
  readonly signal: AbortSignal;
  readonly deadline: Promise<undefined>;
}

/** A node of a monitored service. `node` is omitted if the service's nodes are not known. */
export interface Resident {
  readonly service: SubjectContext;
  readonly node?: NodeDescription;
}

/** `host` is the neighbour's own name for the host. */
export type Neighbour = Resident & { readonly host: string };
export type Contact = Neighbour & Pick<AffectedService, 'effect' | 'isInUnit'> & { readonly hasUnknownData?: boolean };

export function limitSurvey(withinMs: number): Pick<HostSurvey, 'signal' | 'deadline'> {
  const signal = AbortSignal.timeout(withinMs);
  return { signal, deadline: new Promise((resolve) => signal.addEventListener('abort', () => resolve(undefined))) };
}

export const readInTime = <T>({ deadline }: HostSurvey, read: Promise<T> | undefined): Promise<T | undefined> =>
  Promise.race([read?.catch(() => undefined), deadline]);

/** Stopping one of these can stop other services, although systemd lists no dependency. */
export const HOST_WIDE_UNIT = /^(docker|containerd|podman|network(ing)?|NetworkManager|systemd-networkd)(\.|$)/;

/** A command may name a host by its address. */
export const getMachine = ({ physicalMachines }: SubjectContext, host: string): string =>
  physicalMachines?.get(host) ?? host;

/** Lists a service's names for a host. A command can reach a host that only another service has a name for. */
function listHostNames({ own }: HostSurvey, { physicalMachines }: SubjectContext, host: string): string[] {
  const machine = own.physicalMachines?.get(host) ?? physicalMachines?.get(host) ?? host;
  return [...(physicalMachines ?? [])].flatMap(([name, other]) => (other === machine ? name : []));
}

export const listServicesOn = (survey: HostSurvey, host: string): SubjectContext[] =>
  [...survey.subjectContexts.values()].filter(
    (service) => service.subject.name === survey.own.subject.name || listHostNames(survey, service, host).length > 0,
  );

export async function listResidents(
  survey: HostSurvey,
  host: string,
  services = listServicesOn(survey, host),
): Promise<readonly Resident[]> {
  const lists = services.map(async (service): Promise<Resident[]> => {
    const nodes = await readInTime(survey, service.listNodes?.(survey.signal));
    // A service that does not answer lists no nodes.
    if (!nodes?.length) return [{ service }];
    const names = listHostNames(survey, service, host);
    const isHere = (node: NodeDescription) => (names.length > 0 ? names.includes(node.host) : node.host === host);
    return nodes.filter(isHere).map((node) => ({ service, node }));
  });
  return (await Promise.all(lists)).flat();
}

export async function listNeighbours(survey: HostSurvey, host: string): Promise<Neighbour[]> {
  const others = listServicesOn(survey, host).filter(({ subject }) => subject.name !== survey.own.subject.name);
  return (await listResidents(survey, host, others)).map((one) => ({
    ...one,
    host: one.node?.host ?? listHostNames(survey, one.service, host)[0] ?? host,
  }));
}

export const hasUnknownUnit = ({ node }: Resident): boolean => !node || node.runner.kind === 'unknown';

export function runsIn(
  { runner }: NodeDescription,
  manager: UnitControl['manager'],
  names: readonly string[],
): boolean {
  switch (runner.kind) {
    case 'systemd':
      return (
        manager === (runner.isUserUnit ? 'systemd-user' : 'systemd') &&
        names.some((name) => name.replace(/\.service$/, '') === runner.name)
      );
    case 'container':
      return manager === runner.engine && names.includes(runner.name);
    case 'lab':
      return manager === 'labctl' && names.includes(runner.name);
    case 'unknown':
      return false;
  }
}
