import { afterAll, beforeAll, describe } from '@jest/globals';
import { withMedicImage } from '../support/images/medic.js';
import { describeIsolated } from '../support/isolated-host/describe.js';
import { type KubernetesNode, startKubernetesNode } from '../support/kubernetes-node/node.js';
import { describeImage } from './deploy/image.js';
import { describeHelmChart } from './kubernetes/helm.js';
import { describePodFaults } from './kubernetes/pod-faults.js';
import { describeRealTikv } from './kubernetes/real-tikv.js';
import { describeRoles } from './kubernetes/roles.js';

describeIsolated('containers', () => {
  const image = withMedicImage();
  describeImage(image);

  // The scenarios share one node, because it takes a while to start. Each uses its own namespaces.
  describe('a real Kubernetes node', () => {
    let node: KubernetesNode;
    beforeAll(async () => {
      node = await startKubernetesNode();
    }, 900_000);
    afterAll(() => node?.stop(), 120_000);

    describeRoles(() => node);
    describePodFaults(() => node);
    describeRealTikv(() => node);
    describeHelmChart(() => node, image);
  });
});
