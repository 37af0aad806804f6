import { notAvailable, type QueryFailure } from '../src/domain/diagnosis/evidence.js';
import {
  type Call,
  ESTATE_API,
  getDescribedService,
  type HttpCall,
  type ShellCall,
} from '../src/domain/diagnosis/query.js';
import { DIFF_API } from '../src/domain/drift/comparison.js';
import { parseDiffPath } from '../src/drift/diff-api.js';
import { classify, parseCommand } from '../src/policy/classify.js';
import { redirectKubectl } from '../src/policy/kubectl.js';
import { explainUnknownService, findVisibleService, listVisibleServices, SEARCH_ADVICE } from './estate.js';
import { listPlaces, listResidents, omitHiddenToolHosts, type Resident, surveyHosts } from './host-sight.js';
import { formatNames, hasNeighbours, listApis } from './neighbours.js';
import { getClassifierRules, getSubjectContext, type SubjectContext, type SubjectContexts } from './subject-context.js';

export interface RouteDeps {
  readonly subjectContexts: SubjectContexts;
  readonly getRefusalReason: (context: SubjectContext, call: Call) => string | null;
}

export interface Route {
  /** The service whose policy, connection and formatting apply. */
  readonly owner: SubjectContext;
  /** The services whose secrets and data the response may also contain. */
  readonly residents: readonly Resident[];
  /** Set if several services on the host could have answered, so that the response is not about `owner`. */
  readonly isShared?: boolean;
  /** The request that answers a command instead of a host. */
  readonly request?: HttpCall;
  /** Set if the query must not run. */
  readonly refusal?: QueryFailure;
  /** What would work instead, for a query that gets no response. */
  readonly advice?: string;
}

const CLOSED = 'also runs a service that is private or in another environment';

const refuse = (owner: SubjectContext, failure: string): Route => ({ owner, residents: [], refusal: { failure } });

/** Finds the service that answers a query from a ticket of the service `from`. Only configured names are resolved. */
export function routeQuery(deps: RouteDeps, from: string, call: Call): Route {
  const { subjectContexts: contexts } = deps;
  const own = getSubjectContext(contexts, from);
  const name = getDescribedService(call) ?? call.service ?? from;
  const named = findVisibleService(contexts, from, name);
  if (!named) return refuse(own, explainUnknownService(contexts, from, name));
  if (call.kind === 'http') return routeHttp(contexts, own, named, call);
  const request = redirectKubectl(call, named.subject.tools, named.hosts.keys());
  const isHost = () =>
    own.otherHosts?.hosts.has(call.host) || listServicesWithHost(contexts, own, call.host).length > 0;
  if (request.kind === 'http' && !isHost()) return { ...routeHttp(contexts, own, named, request), request };
  const route = named === own ? routeShell(deps, own, call) : routeElsewhere(deps, own, [named], call);
  return { ...route, owner: omitHiddenToolHosts(contexts, from, route.owner) };
}

function routeShell(deps: RouteDeps, own: SubjectContext, call: ShellCall): Route {
  const [contexts, from] = [deps.subjectContexts, own.subject.name];
  if (!own.hosts.has(call.host)) return routeByHost(deps, own, call);
  const residents = listResidents(contexts, listPlaces(own, call.host));
  if (!hasNeighbours(own) || deps.getRefusalReason(own, call) === null) return { owner: own, residents };
  // Another service on the host may know the program or the port.
  const routes = [{ owner: allowNetworkTests(contexts, from, own, call), residents }, routeByHost(deps, own, call)];
  const isAllowed = ({ owner, refusal }: Route) => !refusal && deps.getRefusalReason(owner, call) === null;
  return routes.find(isAllowed) ?? (routes[0] as Route);
}

function routeHttp(contexts: SubjectContexts, own: SubjectContext, owner: SubjectContext, call: HttpCall): Route {
  const hosts = owner.hostSettings?.map(({ name }) => name) ?? [];
  const node = call.node ?? parseDiffPath(call.path)?.node ?? '';
  const places = hosts.flatMap((host) => listPlaces(owner, host));
  const route = { owner, residents: listResidents(contexts, places) };
  if (owner === own) {
    const others = hosts.includes(node) ? [] : listServicesWithHost(contexts, own, node);
    return others.length === 0
      ? route
      : { ...route, advice: `For ${node}, set \`service\` to ${formatChoice(others)}` };
  }
  const { name } = owner.subject;
  // A comparison shows the processes and files of the node's host and of its peers' hosts.
  const survey = call.api === DIFF_API && surveyHosts(contexts, own.subject.name);
  const closed = survey && hosts.find((host) => !survey.isOpen(owner, host));
  if (closed) return refuse(own, `${name} cannot be compared, because ${closed} ${CLOSED}. Its other APIs work`);
  const advice = `${name} has the APIs ${formatNames(listApis(owner))}; ${ESTATE_API} /services/${name} lists its nodes`;
  return { ...route, advice };
}

const listServicesWithHost = (contexts: SubjectContexts, own: SubjectContext, host: string): SubjectContext[] =>
  listVisibleServices(contexts, own.subject.name).filter(
    (one) => one.hosts.has(host) && one.physicalMachines?.has(host),
  );

const formatChoice = (services: readonly SubjectContext[]): string =>
  `one of: ${formatNames(services.map(({ subject }) => subject.name))}`;

/** Services may use one name for different machines. If the ticket's own service uses the name, its meaning wins. */
function routeByHost(deps: RouteDeps, own: SubjectContext, call: ShellCall): Route {
  const { host } = call;
  const machine = own.machines?.get(host);
  const owners = listServicesWithHost(deps.subjectContexts, own, host).filter(
    (one) => machine === undefined || one.machines?.get(host) === machine,
  );
  if (new Set(owners.map((one) => one.machines?.get(host))).size > 1)
    return refuse(own, `several machines are named ${host}: set \`service\` to ${formatChoice(owners)}`);
  if (owners.length > 0) return routeElsewhere(deps, own, owners, call);
  if (machine === undefined && own.otherHosts?.hosts.has(host))
    return routeElsewhere(deps, own, [{ ...own, ...own.otherHosts }], call);
  const isMisnamed = machine === undefined && hasNeighbours(own) && own.reasoner.name !== 'rules';
  return {
    owner: own,
    residents: [],
    refusal: own.noHostReason ? notAvailable(own.noHostReason) : { failure: `no host named ${host}` },
    ...(isMisnamed && { advice: `Use a known host's name. ${SEARCH_ADVICE}` }),
  };
}

/** Chooses the first of `candidates` whose policy accepts the command. */
function routeElsewhere(
  { subjectContexts: contexts, getRefusalReason }: RouteDeps,
  own: SubjectContext,
  candidates: readonly SubjectContext[],
  call: ShellCall,
): Route {
  const [from, { host }] = [own.subject.name, call];
  const accepting = candidates.filter((one) => getRefusalReason(one, call) === null);
  const owner = accepting[0] ?? candidates[0] ?? own;
  const isShared = (accepting.length || candidates.length) > 1;
  if (!owner.hosts.has(host))
    return refuse(
      own,
      `${host} is not among the hosts of ${owner.subject.name}: ${formatNames([...owner.hosts.keys()])}`,
    );
  const survey = surveyHosts(contexts, from);
  if (!survey.isOpen(owner, host))
    return refuse(own, `${host} ${CLOSED}: ${own.hosts.has(host) ? 'leave out `service`' : 'ask a person to read it'}`);
  if (logsInElsewhere(call)) return refuse(own, `the command logs in to another host: give that host as \`host\``);
  const residents = survey.listServices(owner, host);
  const [veto] = residents.flatMap((resident) => findVeto(resident, call) ?? []);
  const advice = owner.queryNames && `${ESTATE_API} /services/${owner.subject.name} lists that service's own queries`;
  return veto
    ? refuse(own, veto)
    : { owner: allowNetworkTests(contexts, from, owner, call), residents, advice, isShared };
}

const logsInElsewhere = ({ command }: ShellCall): boolean =>
  parseCommand(command).commands.some(({ host }) => host !== undefined);

/** What one service forbids on its host cannot be read by naming another. A request is judged by its port's owner. */
function findVeto({ context, host }: Resident, call: ShellCall): string | null {
  const rules = getClassifierRules(context, { paths: [], endpoints: [], programs: [], pids: [] });
  const { worst, code } = classify({ ...call, host: host ?? call.host }, { ...rules, httpClassifiers: [] });
  return worst.kind === 'forbidden' ? `${code}: ${worst.reason}` : null;
}

/** Lets `ping` and the like name any host in sight. `ssh` may not, since that host's own rules would not apply. */
function allowNetworkTests(contexts: SubjectContexts, from: string, owner: SubjectContext, call: ShellCall) {
  if (logsInElsewhere(call)) return owner;
  const own = getSubjectContext(contexts, from);
  const { isOpen } = surveyHosts(contexts, from);
  const known = [own, own.otherHosts ?? own, ...listVisibleServices(contexts, from)].flatMap((access) =>
    (access.hostSettings ?? []).flatMap(({ name, address }) => (isOpen(access, name) ? [name, address] : [])),
  );
  return { ...owner, configuredHosts: [...(owner.configuredHosts ?? []), ...known] };
}

/**
 * Lists the secrets of every service on the host. A neighbour's password may be a word such as `postgres`. If the
 * owner's prompt has that word anyway, masking it would only hide the owner's paths and names.
 */
export async function readSecrets({ owner, residents }: Route, onHost?: string): Promise<string[]> {
  const [own = [], ...others] = await Promise.all([
    owner.readSecrets?.(onHost),
    ...residents.map(({ context, host }) => context.readSecrets?.(onHost && host)),
  ]);
  const { promptContext } = owner.subject;
  return [...new Set([...own, ...others.flatMap((one) => one ?? []).filter((one) => !promptContext.includes(one))])];
}
