import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { OBSERVE_PERMISSIONS, type Permission, REPAIR_PERMISSIONS } from '../../../src/kubernetes/permissions.js';
import { packageRoot } from '../../../src/util/package-root.js';
import type { KubernetesNode } from '../../support/kubernetes-node/node.js';

/** The namespace used by the plain (non-Helm) manifests. */
const NAMESPACE = 'tidb-cluster';

const NEVER_ALLOWED: readonly Permission[] = [
  ...['get', 'list', 'watch', 'create'].map((verb) => ({ group: '', resource: 'secrets', verb })),
  ...['delete', 'deletecollection', 'patch'].map((verb) => ({ group: '', resource: 'persistentvolumeclaims', verb })),
  ...['pods', 'pods/exec', 'serviceaccounts/token'].map((resource) => ({ group: '', resource, verb: 'create' })),
  { group: '', resource: 'pods', verb: 'delete' },
  { group: 'apps', resource: 'statefulsets', verb: 'delete' },
];

/** Asks the real API server what the roles in deploy/kubernetes allow. */
export function describeRoles(getNode: () => KubernetesNode): void {
  describe('the shipped roles', () => {
    beforeAll(() => getNode().createNamespace(NAMESPACE), 120_000);
    afterAll(() => getNode().kubectl('delete', 'namespace', NAMESPACE, '--wait=false'), 120_000);

    function applyRoles(file: string): Promise<void> {
      const documents = parseAllDocuments(readFileSync(join(packageRoot(), 'deploy/kubernetes', file), 'utf8'));
      return getNode().apply(documents.map((one) => one.toJS()).filter(({ kind }) => kind.startsWith('Role')));
    }

    async function filterAllowed(permissions: readonly Permission[], namespace = NAMESPACE): Promise<Permission[]> {
      const items = permissions.map(({ group, verb, resource: path }) => {
        const [resource, subresource] = path.split('/');
        const resourceAttributes = { namespace, group, resource, subresource, verb };
        const spec = { user: 'system:serviceaccount:default:medic', resourceAttributes };
        return { apiVersion: 'authorization.k8s.io/v1', kind: 'SubjectAccessReview', spec };
      });
      const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
      const output = '--output=jsonpath={.status.allowed}{"\\n"}';
      const { stdout } = await getNode().host.run('kubectl', ['create', '--filename=-', output], { input });
      const answers = stdout.trim().split('\n');
      expect(answers).toHaveLength(permissions.length);
      return permissions.filter((_, index) => answers[index] === 'true');
    }

    it('allow observing, then also repairing, but no Secrets, deletions or other namespaces', async () => {
      const all = [...OBSERVE_PERMISSIONS, ...REPAIR_PERMISSIONS, ...NEVER_ALLOWED];
      await applyRoles('medic.yaml');
      expect(await filterAllowed(all)).toEqual(OBSERVE_PERMISSIONS);
      await applyRoles('repair-role.yaml');
      expect(await filterAllowed(all)).toEqual([...OBSERVE_PERMISSIONS, ...REPAIR_PERMISSIONS]);
      expect(await filterAllowed(all, 'default')).toEqual([]);
    }, 120_000);
  });
}
