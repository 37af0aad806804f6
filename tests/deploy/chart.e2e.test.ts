import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from '@jest/globals';
import type { V1ConfigMap, V1Role, V1RoleBinding, V1StatefulSet } from '@kubernetes/client-node';
import { execa } from 'execa';
import { parse, parseAllDocuments } from 'yaml';
import { OPERATOR_RESOURCES } from '../../src/config/kubernetes.js';
import {
  CLAIM_PERMISSIONS,
  EXEC_PERMISSIONS,
  OBJECT_PERMISSIONS,
  OBSERVE_PERMISSIONS,
  type Permission,
  READ_PERMISSIONS,
  REPAIR_PERMISSIONS,
} from '../../src/kubernetes/permissions.js';
import { packageRoot } from '../../src/util/package-root.js';
import { installKubernetes } from '../support/kubernetes-node/programs.js';
import { startReceiver } from '../support/receiver.js';

const GENERATED_NOTE = '# Generated from deploy/helm/medic with deploy/kubernetes/values.yaml. See deploy/README.md.\n';
const MANIFEST_HEADER = `${GENERATED_NOTE}# Runs Medic in read-only mode next to a TiKV cluster. Set the image and the PD address, and replace the namespace
# \`tidb-cluster\` if yours differs. Then run:
#   kubectl apply --filename medic.yaml
#   kubectl exec medic-0 -- medic tickets
#   kubectl port-forward medic-0 8233            # the Temporal UI, if TEMPORAL_ADDRESS is not set
`;
const REPAIR_HEADER = `${GENERATED_NOTE}# Lets the service account in medic.yaml make repairs. Replace the namespace \`tidb-cluster\` if yours differs.
`;
const CONFIG = { version: 1 };
const IMAGE = { repository: 'registry.example.com/medic' };

/** What the read-only `kubernetes` tool may get and list, besides the permissions that monitoring needs. */
const TOOL_READS: Permission[] = [
  ...OPERATOR_RESOURCES.filter((resource) => resource !== 'tidbclusters').map((resource) => ({
    group: 'core.pingcap.com',
    resource,
    operatorOnly: true as const,
  })),
].flatMap((read) => ['get', 'list'].map((verb) => ({ ...read, verb })));

let helm = '';
beforeAll(async () => {
  helm = join(await installKubernetes(), 'helm');
}, 600_000);

async function render(values: object, release = 'medic', namespace = 'default', flags: string[] = []): Promise<string> {
  const args = ['template', release, 'deploy/helm/medic', `--namespace=${namespace}`, '--values=-', ...flags];
  const env = { KUBECONFIG: '/dev/null', KUBECACHEDIR: '/dev/null' };
  return (await execa(helm, args, { cwd: packageRoot(), env, input: JSON.stringify({ image: IMAGE, ...values }) }))
    .stdout;
}

function listObjects<T>(text: string, kind: string): T[] {
  return parseAllDocuments(text)
    .map((document) => document.toJS())
    .filter((object) => object?.kind === kind);
}

describe('the Helm chart', () => {
  it('generates the plain manifests (UPDATE_DOCS=1 rewrites them)', async () => {
    const values = parse(readFileSync(join(packageRoot(), 'deploy/kubernetes/values.yaml'), 'utf8'));
    const split = (text: string) =>
      text.split(/^---\n# Source: .*\n/m).flatMap((part) => (part.trim() ? `${part.trim()}\n` : []));
    const observing = split(await render(values));
    const repairing = split(await render({ ...values, rbac: { ...values.rbac, role: 'repair' } }));
    const files = {
      'medic.yaml': MANIFEST_HEADER + observing.join('---\n'),
      'repair-role.yaml': REPAIR_HEADER + repairing.filter((part) => !observing.includes(part)).join('---\n'),
    };
    for (const [name, text] of Object.entries(files)) {
      const path = join(packageRoot(), 'deploy/kubernetes', name);
      if (process.env.UPDATE_DOCS) writeFileSync(path, text);
      expect(readFileSync(path, 'utf8')).toBe(text);
    }
  });

  it.each([false, true])('grants exactly what Medic uses, with rbac.tidbOperator %s', async (tidbOperator) => {
    const roles = listObjects<V1Role>(
      await render({ config: CONFIG, rbac: { role: 'repair', tidbOperator, objects: true, claims: true, exec: true } }),
      'Role',
    );
    const [observe, repair, objects, claims, exec] = roles.map(({ rules = [] }) =>
      rules.flatMap(({ apiGroups = [], resources = [], verbs }) =>
        apiGroups.flatMap((group) => resources.flatMap((resource) => verbs.map((verb) => ({ group, resource, verb })))),
      ),
    );
    const toSet = (permissions: readonly Permission[] = []) =>
      new Set(
        permissions
          .filter(({ operatorOnly }) => tidbOperator || !operatorOnly)
          .map(({ group, resource, verb }) => `${verb} ${resource} ${group}`),
      );
    expect(toSet(observe)).toEqual(toSet([...OBSERVE_PERMISSIONS, ...READ_PERMISSIONS, ...TOOL_READS]));
    expect(toSet(repair)).toEqual(toSet(REPAIR_PERMISSIONS));
    expect(toSet(objects)).toEqual(toSet(OBJECT_PERMISSIONS));
    expect(toSet(claims)).toEqual(toSet(CLAIM_PERMISSIONS));
    expect(toSet(exec)).toEqual(toSet(EXEC_PERMISSIONS));
  });

  it('reads nodes and reconcilers through cluster roles of their own', async () => {
    const roles = listObjects<V1Role>(
      await render({ config: CONFIG, rbac: { nodes: true, reconcilers: true } }),
      'ClusterRole',
    );
    expect(roles.map(({ metadata, rules = [] }) => [metadata?.name, ...rules.flatMap((one) => one.resources)])).toEqual(
      [
        ['default-medic-nodes', 'nodes', 'storageclasses'],
        [
          'default-medic-reconcilers',
          'applications',
          'kustomizations',
          'helmreleases',
          'gitrepositories',
          'externalartifacts',
          'artifactgenerators',
        ],
      ],
    );
  });

  it('binds the chosen roles in each namespace to its own service account', async () => {
    const listBindings = async (rbac: object) =>
      listObjects<V1RoleBinding>(await render({ config: CONFIG, rbac }, 'oncall', 'ops'), 'RoleBinding')
        .map(
          ({ metadata, roleRef, subjects }) =>
            `${metadata?.namespace}/${roleRef.name} ${subjects?.[0]?.namespace}/${subjects?.[0]?.name}`,
        )
        .sort();
    expect(await listBindings({})).toEqual(['ops/oncall-medic ops/oncall-medic']);
    expect(await listBindings({ secretVersions: true, nodes: true })).toContain(
      'ops/oncall-medic-secret-versions ops/oncall-medic',
    );
    expect(await listBindings({ role: 'none' })).toEqual([]);
    expect(await listBindings({ role: 'repair', namespaces: ['a', 'b'] })).toEqual(
      ['a/oncall-medic', 'a/oncall-medic-repair', 'b/oncall-medic', 'b/oncall-medic-repair'].map(
        (role) => `${role} ops/oncall-medic`,
      ),
    );
  });

  it('passes Temporal settings and extra files to the pod, and references Secrets without creating any', async () => {
    const text = await render({
      config: CONFIG,
      files: { 'policy.yaml': 'name: {{ not a template }}\n' },
      temporal: { address: 'temporal.ops:7233', namespace: 'medic' },
      secrets: { env: ['claude'], files: ['tls'] },
      nodeSelector: { pool: 'ops' },
    });
    const pod = listObjects<V1StatefulSet>(text, 'StatefulSet')[0]?.spec?.template.spec;
    expect(pod?.containers[0]?.env).toContainEqual({ name: 'TEMPORAL_ADDRESS', value: 'temporal.ops:7233' });
    expect(pod?.containers[0]?.envFrom).toContainEqual({ secretRef: { name: 'claude' } });
    expect(pod?.volumes?.map(({ secret }) => secret?.secretName)).toContain('tls');
    expect(pod?.nodeSelector).toEqual({ pool: 'ops' });
    expect(listObjects<V1ConfigMap>(text, 'ConfigMap')[0]?.data).toEqual({
      'medic.yaml': 'version: 1',
      'policy.yaml': 'name: {{ not a template }}\n',
    });
    expect(listObjects(text, 'Secret')).toEqual([]);
  });

  it('lets an upgrade replace a broken pod of a new release', async () => {
    const [set] = listObjects<V1StatefulSet>(await render({ config: CONFIG }), 'StatefulSet');
    expect(set?.spec?.podManagementPolicy).toBe('Parallel');
  });

  it("keeps the immutable policy and the default image of 0.2.0's release, on a mock API server", async () => {
    const spec = {
      podManagementPolicy: 'OrderedReady',
      template: { spec: { containers: [{ image: 'medic:0.1.0' }] } },
    };
    const listKinds = (groupVersion: string, ...kinds: string[]) => ({
      groupVersion,
      resources: kinds.map((kind) => ({ name: `${kind.toLowerCase()}s`, kind, namespaced: true })),
    });
    const responses = {
      '/version': { major: '1', minor: '34', gitVersion: 'v1.34.0' },
      '/api': { versions: ['v1'] },
      '/apis': { groups: [{ name: 'apps', versions: [{ groupVersion: 'apps/v1', version: 'v1' }] }] },
      '/api/v1': listKinds('v1', 'ConfigMap', 'Service', 'ServiceAccount'),
      '/apis/apps/v1': listKinds('apps/v1', 'StatefulSet'),
      '/apis/apps/v1/namespaces/default/statefulsets/medic': { apiVersion: 'apps/v1', kind: 'StatefulSet', spec },
    };
    const api = await startReceiver((response) => {
      const body = responses[response.req.url?.split('?')[0]];
      response.writeHead(body ? 200 : 404, { 'content-type': 'application/json' }).end(JSON.stringify(body ?? {}));
    });
    const flags = ['--is-upgrade', '--dry-run=server', '--disable-openapi-validation', `--kube-apiserver=${api.url}`];
    const text = await render({ config: CONFIG, image: {}, rbac: { role: 'none' } }, 'medic', 'default', flags).finally(
      api.close,
    );
    expect(listObjects<V1StatefulSet>(text, 'StatefulSet')[0]?.spec).toMatchObject({
      podManagementPolicy: 'OrderedReady',
      template: { spec: { containers: [{ image: expect.stringMatching(/^medic:/) }] } },
    });
  });

  it('restarts Medic when medic.yaml changes', async () => {
    const getAnnotations = async (config: string) =>
      listObjects<V1StatefulSet>(await render({ config }), 'StatefulSet')[0]?.spec?.template.metadata?.annotations;
    expect(await getAnnotations('a')).not.toEqual(await getAnnotations('b'));
  });

  it.each([
    ['no medic.yaml', {}, '--set-file config=medic.yaml'],
    ['no image', { config: CONFIG, image: {} }, 'image.repository'],
    ['an unknown role', { config: CONFIG, rbac: { role: 'admin' } }, '/rbac/role'],
    ['a misspelled value', { config: CONFIG, temporl: {} }, 'temporl'],
  ])('refuses %s', async (_, values, message) => {
    await expect(render(values)).rejects.toThrow(message);
  });
});
