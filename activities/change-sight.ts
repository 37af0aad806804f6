import type { LoggedChange } from '../src/domain/change-log/logged-change.js';
import type { Relation } from '../src/domain/change-log/related-changes.js';
import { listHostLabels, listUnitLabels, parseHost, readServiceLabel } from '../src/domain/dispatch/alert-labels.js';
import { getTicketSubject, isImplicitSubject } from '../src/domain/ids.js';
import { findNamedWorkload, type Violation } from '../src/domain/monitor/violation.js';
import { findVisibleService, listVisibleServices } from './estate.js';
import { surveyHosts } from './host-sight.js';
import type { HostAccess, SubjectContext, SubjectContexts } from './subject-context.js';

const OUTSIDE_SOURCES = ['report', 'GitHub'];

const toNames = (names: readonly (string | null | undefined)[]): Set<string> =>
  new Set(names.flatMap((name) => name?.toLowerCase() || []));

/** Returns a function that gives what a ticket may see of an entry of its environment's log, for use with `flatMap`. */
export function openChangeSight(
  contexts: SubjectContexts,
  own: SubjectContext,
): (change: LoggedChange) => LoggedChange[] {
  const from = own.subject.name;
  const ownHosts = toNames(own.configuredHosts ?? []);
  const { isOpen } = surveyHosts(contexts, from);
  const inEnvironment = [...contexts.values()].filter(({ environment }) => environment === own.environment);
  const accesses: HostAccess[] = [own, ...inEnvironment, own.otherHosts ?? own];
  // A service of another environment only shares its name with whatever was reported here.
  const isHiddenService = (name: string) => {
    const other = contexts.get(name);
    const isHere = other && (other.isPrivate || other.environment === own.environment);
    return isHere && !findVisibleService(contexts, from, name);
  };
  const isClosedHost = (host: string) =>
    !ownHosts.has(host) &&
    accesses.some((access) =>
      access.hostSettings?.some(({ name, address }) => toNames([name, address]).has(host) && !isOpen(access, name)),
    );
  // Medic watches only declared services. One that has been renamed or removed may have been private.
  const isGone = (name: string) => !isImplicitSubject(name) && !name.includes('/') && !contexts.get(name);
  const isHidden = ({ service, host, source }: LoggedChange) => {
    const name = service?.toLowerCase();
    if (name === from) return false;
    if (name && (isHiddenService(name) || (!OUTSIDE_SOURCES.includes(source) && isGone(name)))) return true;
    return host !== undefined && isClosedHost(host.toLowerCase());
  };
  return (change) => {
    if (isHidden(change)) return [];
    const subject = change.ticket ? getTicketSubject(change.ticket) : from;
    return [
      subject !== from && (isHiddenService(subject) || isGone(subject)) ? { ...change, ticket: undefined } : change,
    ];
  };
}

export interface ChangeScope {
  /** The names under which related changes are logged, nearest first. */
  readonly services: readonly string[];
  readonly hosts: readonly string[];
  relate(change: LoggedChange): Relation | null;
}

/** Finds the services and hosts whose changes concern a ticket. */
export async function findChangeScope(
  contexts: SubjectContexts,
  own: SubjectContext,
  violations: readonly Violation[],
): Promise<ChangeScope> {
  const from = own.subject.name;
  const others = listVisibleServices(contexts, from);
  const listUsed = async (one: SubjectContext) =>
    ((await one.listDependencies?.()) ?? []).map(({ service }) => service);
  const [used = [], ...usedByOthers] = await Promise.all([own, ...others].map(listUsed));
  const upstream = others.filter(({ subject }) => used.includes(subject.name));
  const clients = others.filter((_, at) => usedByOthers[at]?.includes(from));

  const ownServices = toNames([from, ...violations.flatMap(listNamedServices)]);
  const ownHosts = toNames([...violations.flatMap(listNamedHosts), ...(own.configuredHosts ?? [])]);
  const services = toNames([...upstream, ...clients].map(({ subject }) => subject.name));
  const hosts = toNames([...upstream, ...clients].flatMap(({ configuredHosts = [] }) => configuredHosts));
  const sharesHost = ({ configuredHosts = [] }: SubjectContext) =>
    configuredHosts.some((host) => ownHosts.has(host.toLowerCase()));
  const neighbours = toNames(others.filter(sharesHost).map(({ subject }) => subject.name));
  const namespaces = violations.flatMap((one) => findNamedWorkload(one)?.namespace ?? []);
  const isElsewhere = ({ namespace }: SubjectContext) =>
    namespace !== undefined && namespaces.length > 0 && !namespaces.includes(namespace);
  return {
    services: [...new Set([...ownServices, ...services, ...neighbours])],
    hosts: [...new Set([...ownHosts, ...hosts])],
    relate(change) {
      const [service, host = ''] = [change.service?.toLowerCase(), change.host?.toLowerCase()];
      if (service === undefined) return ownHosts.has(host) ? 'own' : host === '' || hosts.has(host) ? 'related' : null;
      if (ownServices.has(service)) return 'own';
      // A change that names no host may be on any of its service's.
      if (services.has(service) || (host ? ownHosts.has(host) : neighbours.has(service))) return 'related';
      const other = findVisibleService(contexts, from, service);
      if (!other) return 'undeclared';
      // A release in another namespace may be that of an unknown dependency. Medic's repair there has its own ticket.
      if (change.ticket && isElsewhere(other)) return null;
      return isImplicitSubject(from) && change.kind !== 'restart' ? 'distant' : null;
    },
  };
}

function listNamedServices(violation: Violation): (string | undefined)[] {
  const labels = violation.alert?.labels ?? {};
  const { namespace, name, owner = name } = findNamedWorkload(violation) ?? {};
  const workload = [owner, owner && `${namespace}/${owner}`, namespace];
  return [readServiceLabel(labels), labels.app, labels.job, ...listUnitLabels(labels), ...workload];
}

const listNamedHosts = ({ alert, host }: Violation): (string | null | undefined)[] => [
  host,
  ...listHostLabels(alert?.labels ?? {}).map(parseHost),
];
