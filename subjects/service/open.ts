import { FACTS } from '../../src/checks/facts.js';
import type { Target } from '../../src/domain/ids.js';
import { DEFAULT_WATCH } from '../../src/domain/profile.js';
import { parseAddress } from '../../src/subject/address.js';
import type { OpenDeps, OpenSubject } from '../../src/subject/type.js';
import type { SubjectRules } from '../../src/subject-type/type.js';
import { inspectHosts } from '../shared/host-diagnostics/observe-for-tickets.js';
import { openRecording } from '../shared/open-subject.js';
import type { PodDirectory } from '../shared/pods/observe/directory.js';
import { SERVICE_API } from './command-classifiers.js';
import { openDiscovery } from './discovery.js';
import { buildLayout } from './layout.js';
import { HOST_VIEW, hasUnreachableProcess } from './modes.js';
import { createServiceObserver } from './observe/observer.js';
import { observePods } from './observe/pod-observer.js';
import { connectToPods, openPodShell } from './pod-shell.js';
import { listMembers } from './processes.js';
import type { ServiceSettings } from './settings.js';
import { describeOutage } from './state/nodes.js';
import { listStartGuards } from './state/unsafe-start.js';
import type { ServiceLayout, ServiceState } from './state.js';
import { createServiceSubject } from './subject.js';

export async function openService(
  settings: ServiceSettings,
  deps: OpenDeps,
  pods?: PodDirectory,
): Promise<OpenSubject<ServiceState>> {
  const layout = buildLayout(settings);
  const discovery = layout.replication && (await openDiscovery(layout.replication, deps));
  const observer = createServiceObserver(layout, deps);
  const { sampleMs } = DEFAULT_WATCH[deps.profile];
  const observe = pods
    ? observePods(settings, pods, deps)
    : inspectHosts<ServiceState>(observer.observe, HOST_VIEW, {
        ...deps,
        sampleMs,
        listMembers,
        isNeeded: hasUnreachableProcess,
      });
  const { kubernetes } = settings;
  const shell =
    layout.entersPods && kubernetes && pods && openPodShell(settings, pods, connectToPods(kubernetes, deps.env));
  let latest: ServiceState | null = null;
  return {
    subject: createServiceSubject(layout, () => latest),
    observer: {
      ...observer,
      async observe(...args) {
        const state = await observe(...args);
        latest = discovery?.recall(state) ?? state;
        return latest;
      },
      close() {
        shell?.close();
        return observer.close();
      },
    },
    hosts: deps.hosts,
    ...(shell && { enterPod: shell.enter }),
    noHostReason: `Medic has no access to ${deps.hosts.size === 0 ? 'the hosts' : 'this host'} of ${layout.name}`,
    endpoints: () => listEndpoints(latest ?? layout),
    applyFacts: discovery?.apply,
    listDecisiveChecks: (state, checks) => [
      ...listStartGuards(state, checks),
      ...state.nodes.flatMap((node) => (describeOutage(node) === null ? { id: FACTS, target: node.name } : [])),
    ],
    findNodeAt: (address) => findNodeByAddress(latest ?? layout, address),
  };
}

export const openRecorded = (state: ServiceState): OpenSubject<ServiceState> =>
  openRecording(
    createServiceSubject(state, () => state),
    state,
    listEndpoints(state),
  );

/** Builds the policy's command and request classifiers from medic.yaml, without contacting the service. */
export function loadOfflineRules(settings: ServiceSettings): SubjectRules {
  const layout = buildLayout(settings);
  const { commandClassifiers, httpClassifiers } = createServiceSubject(layout);
  return { commandClassifiers, httpClassifiers, endpoints: listEndpoints(layout) };
}

const listEndpoints = ({ nodes }: ServiceLayout): Readonly<Record<string, string>> =>
  Object.fromEntries(nodes.flatMap(({ address }) => (address ? [[address, SERVICE_API]] : [])));

/** Finds a node by its name or address, or by its host if that host has only one node. */
function findNodeByAddress({ nodes }: ServiceLayout, address: string): Target | null {
  const exact = nodes.find((node) => node.address === address || node.name === address);
  const { host } = parseAddress(address);
  const [first, second] = nodes.filter((node) => node.hostname.toLowerCase() === host || node.host === host);
  return exact?.name ?? (first && !second ? first.name : null);
}
