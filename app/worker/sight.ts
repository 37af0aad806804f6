import type { HostAccess, SubjectContext } from '../../activities/subject-context.js';
import { ESTATE_API } from '../../src/domain/diagnosis/query.js';
import type { Contribution } from '../../src/subject/contribution.js';
import { extendService } from '../../src/subject/definition.js';
import type { OpenSubject } from '../../src/subject/type.js';
import type { Env } from '../../src/util/env.js';
import { groupBy } from '../../src/util/group-by.js';
import { getMachineAddress, mapPhysicalMachines, openHosts } from '../config/hosts.js';
import type { FleetSubject } from '../config/subject.js';
import type { WorkerSettings } from './settings.js';

/** It names no neighbour, so that the cached prompt stays the same when the estate or its health changes. */
const ESTATE: Contribution<unknown> = {
  name: 'estate',
  tools: [ESTATE_API],
  ownsCall: (call) => call.kind === 'http' && call.api === ESTATE_API,
  describeResponse: (_, body) => body.split('\n', 1).join(),
  condenseResponse: () => null,
  maskResponse: (_, body) => body,
  promptContext: `The cause may be in one of the NEIGHBOURS, even if its checks pass: a dependency, another of its clients, or a process on the same host. Follow it there before you escalate.
- On the API ${ESTATE_API}, /services/NAME gives a service's state, nodes, queries and repairs, and /services?match=TEXT searches by name, host or address. In the same look, read its host and compare its node, which is often named after the host.
- Set service on each http query, cause and step that is about another service, because node names repeat. A shell query needs only a known host's name. ping and nc -z reach other known hosts; run curl on the service's own.
<!-- ticket -->
- A cause in another service always needs a probe.
<!-- end -->`,
};

type Viewer = Pick<FleetSubject, 'hosts' | 'private'> & { readonly environment?: string };
type Sighted = OpenSubject & Pick<SubjectContext, 'isPrivate' | 'hostSettings' | 'otherHosts'>;

export function openSight({ subjects, hosts }: Pick<WorkerSettings, 'subjects' | 'hosts'>, env: Env) {
  const used = new Set(subjects.flatMap((one) => one.hosts.map(getMachineAddress)));
  const unused = hosts.filter((host) => host.transport !== 'none' && !used.has(getMachineAddress(host)));
  const byEnvironment = new Map<string, HostAccess>();
  for (const [environment, list] of groupBy(unused, (host) => host.environment))
    byEnvironment.set(environment, {
      hosts: openHosts(list, env),
      hostSettings: list,
      physicalMachines: mapPhysicalMachines(list),
    });

  const findOtherHosts = (environment = '') => byEnvironment.get(environment);

  /** Gives a service its view of the environment. One that is alone there gets no new API. */
  function add(open: OpenSubject, config?: Viewer): Sighted {
    if (!config) return open;
    const otherHosts = findOtherHosts(config.environment);
    const isVisible = (one: FleetSubject) => one !== config && one.environment === config.environment && !one.private;
    const subject = otherHosts || subjects.some(isVisible) ? extendService(open.subject, ESTATE) : open.subject;
    return { ...open, subject, otherHosts, hostSettings: config.hosts, isPrivate: config.private };
  }

  return { add, findOtherHosts };
}
