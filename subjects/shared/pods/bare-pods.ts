import type { V1Pod } from '@kubernetes/client-node';
import type { KubernetesClient } from '../../../src/kubernetes/client.js';
import { omitDefaults } from '../../../src/kubernetes/defaults.js';
import { buildPath, type WorkloadObject } from './observe/objects.js';
import { refuseForGood } from './repair/refusals.js';

/** A pod without a controller is its own template. */
export const asTemplate = ({ metadata, spec }: V1Pod): WorkloadObject => ({
  metadata,
  spec: { selector: { matchLabels: metadata?.labels }, template: { metadata, spec: omitDefaults(spec) } },
});

export const refuseToReplace = (pod: string): string =>
  refuseForGood(
    `Medic never removes pod ${pod}, because it knows of no controller that would create it again`,
    'a person must recreate it from its manifest',
  );

/** Whatever a plan says, no request that removes a pod which is watched on its own leaves this client. */
export function protectBarePods(
  client: KubernetesClient,
  namespace: string,
  workloads: readonly string[],
): KubernetesClient {
  const pods = workloads.flatMap((one) => /^pod\/(.+)/.exec(one)?.[1] ?? []);
  if (pods.length === 0) return client;
  return {
    ...client,
    async request(request) {
      const path = request.path.replace(/(\/eviction)?(\?.*)?$/, '');
      const pod = pods.find((name) => path === buildPath(namespace, 'pods', name));
      return pod !== undefined && (request.method ?? 'GET') !== 'GET'
        ? { status: 403, body: refuseToReplace(pod), node: null }
        : client.request(request);
    },
  };
}
