import { instant } from '../../../src/domain/ids.js';
import { formatAddress } from '../../../src/subject/address.js';
import type { SubjectObserver } from '../../../src/subject/observer.js';
import { isPlaceholder } from '../../shared/pods/lookup.js';
import type { PodDirectory } from '../../shared/pods/observe/directory.js';
import type { Pod } from '../../shared/pods/state.js';
import { buildRules, getDefaultRole } from '../layout.js';
import type { ServiceSettings } from '../settings.js';
import type { NodeLayout, ServiceState } from '../state.js';
import { probeNode, type ServiceObserverDeps } from './observer.js';

/** Observes a service that runs in Kubernetes. Each pod of its workloads is one service node. */
export const observePods =
  (
    settings: ServiceSettings,
    pods: PodDirectory,
    deps: ServiceObserverDeps,
  ): SubjectObserver<ServiceState>['observe'] =>
  async () => {
    const at = instant(deps.now());
    const workloads = pods.listWorkloads();
    const replicas = workloads.reduce((sum, workload) => sum + workload.replicas, 0);
    const nodes = workloads
      .flatMap((workload) => workload.pods)
      .filter((pod) => !isPlaceholder(pod))
      .map(async (pod) => {
        const node = toNodeLayout(pod, settings.port, getDefaultRole(settings));
        const process = pods.getProcessStatus(pod.name, node.address);
        return { ...node, process, connection: await probeNode(node, deps), recentRestarts: 0 };
      });
    return { ...buildRules(settings, replicas), at, nodes: await Promise.all(nodes), units: [] };
  };

const toNodeLayout = ({ name, ip }: Pod, port: number | undefined, role: string): NodeLayout => ({
  name,
  role,
  host: name,
  hostname: ip ?? name,
  hasHostAccess: false,
  ...(ip && port !== undefined && { port, address: formatAddress({ host: ip, port: String(port) }) }),
  logFiles: [],
  configFiles: [],
  dataDirs: [],
});
