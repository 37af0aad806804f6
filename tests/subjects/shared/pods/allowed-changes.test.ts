import { describe, expect, it } from '@jest/globals';
import { setField } from '../../../../src/kubernetes/fields.js';
import { checkDifference } from '../../../../subjects/shared/pods/changes/allowed.js';
import { applyEdits, getVersion, listEdits, reverseEdits } from '../../../../subjects/shared/pods/changes/edits.js';
import type { Kind } from '../../../../subjects/shared/pods/changes/kinds.js';

const POD = 'spec.template.spec';
const APP = `${POD}.containers[app]`;
const env = ['A', 'B', 'C'].map((name) => ({ name, value: '1' }));
const volumeMounts = [
  { name: 'conf', mountPath: '/init.sh', subPath: 'boot' },
  { name: 'tools', mountPath: '/usr/local/bin' },
];
const containers = [
  { name: 'app', image: 'app:1', env, volumeMounts, command: ['sh', '/conf/start', '/conf/app.conf', '$(B)'] },
];
const volumes = [
  { name: 'host', hostPath: { path: '/' } },
  { name: 'conf', configMap: { name: 'conf' } },
  { name: 'tools', configMap: { name: 'conf', items: [{ key: 'tool', path: 'backup' }] } },
];
const WEB = {
  metadata: {},
  spec: {
    selector: { matchLabels: { app: 'web' } },
    template: { metadata: { labels: { app: 'web', team: 'a' } }, spec: { containers, volumes } },
  },
};
const OBJECTS: Partial<Record<Kind, object>> = {
  deployment: WEB,
  daemonset: setField(WEB, `${POD}.nodeSelector.disk`, 'ssd'),
  service: { spec: { type: 'ClusterIP', selector: { app: 'wbe' }, ports: [{ port: 80 }] } },
  configmap: { metadata: { name: 'conf' }, data: { 'run.sh': 'a\nb' } },
  horizontalpodautoscaler: { spec: { maxReplicas: 4 } },
  resourcequota: { spec: { hard: { pods: '2' } } },
  networkpolicy: { spec: { podSelector: {} } },
};

function countApprovers(kind: Kind, before: object | null, after: object, healthy: unknown) {
  const verdict = checkDifference({
    kind,
    before,
    after,
    healthy,
    fields: listEdits(before ?? {}, after),
    users: [WEB],
  });
  return verdict.ok ? 1 + Number(Boolean(verdict.value.addsCode ?? verdict.value.reach)) : 'no';
}

describe('the difference that a change makes to an object', () => {
  it.each<[Kind, string, unknown, number | 'no', number | 'no']>([
    ['deployment', `${APP}.resources.limits.memory`, '1Gi', 1, 1],
    ['deployment', `${APP}.readinessProbe`, { httpGet: { port: 80 }, periodSeconds: 5 }, 1, 1],
    ['deployment', `${APP}.env[A].value`, '2', 1, 1],
    ['deployment', `${APP}.env[B].value`, '2', 2, 1],
    ['deployment', `${APP}.env[LD_PRELOAD].value`, '/x.so', 2, 1],
    ['deployment', `${APP}.image`, 'app:2', 2, 1],
    ['deployment', `${APP}.livenessProbe`, { exec: { command: ['id'] } }, 2, 1],
    ['deployment', `${APP}.env[D].valueFrom`, { secretKeyRef: { name: 'a', key: 'b' } }, 'no', 1],
    ['deployment', `${APP}.envFrom`, [{ secretRef: { name: 'a' } }], 'no', 1],
    ['deployment', `${POD}.tolerations`, [{ operator: 'Exists' }], 'no', 1],
    ['deployment', `${POD}.containers[new].image`, 'app:1', 'no', 1],
    ['deployment', `${POD}.containers[new].securityContext.privileged`, true, 'no', 'no'],
    ['deployment', `${APP}.ports`, [{ containerPort: 80, hostPort: 80 }], 'no', 'no'],
    ['deployment', `${APP}.volumeMounts[/host].name`, 'host', 'no', 'no'],
    ['deployment', `${POD}.volumes[data].persistentVolumeClaim.claimName`, 'a', 'no', 'no'],
    ['deployment', `${POD}.serviceAccountName`, 'admin', 'no', 'no'],
    ['deployment', `${POD}.hostPID`, true, 'no', 'no'],
    ['deployment', `${POD}.futureField`, true, 'no', 'no'],
    ['deployment', 'metadata.ownerReferences', [{ name: 'gone' }], 'no', 'no'],
    ['deployment', 'spec.strategy', { type: 'Recreate' }, 1, 1],
    ['deployment', `${APP}.readinessProbe.httpGet.httpHeaders[Host].value`, 'web', 1, 1],
    ['deployment', `${APP}.readinessProbe.httpGet.host`, 'other', 'no', 1],
    ['deployment', `${POD}.enableServiceLinks`, false, 1, 1],
    ['deployment', `${POD}.dnsConfig.options`, [{ name: 'ndots', value: '2' }], 1, 1],
    ['deployment', `${POD}.dnsConfig.nameservers`, ['192.0.2.1'], 2, 1],
    ['deployment', `${POD}.affinity.podAntiAffinity`, {}, 1, 1],
    ['deployment', `${POD}.tolerations`, [{ key: 'spot' }], 2, 1],
    ['deployment', `${POD}.tolerations`, [{ key: 'node-role.kubernetes.io/control-plane' }], 'no', 1],
    ['deployment', `${POD}.volumes[conf]`, { name: 'conf', emptyDir: {} }, 'no', 1],
    ['daemonset', `${POD}.nodeSelector`, undefined, 2, 1],
    ['daemonset', `${POD}.nodeSelector.disk`, 'hdd', 'no', 1],
    ['service', 'spec.selector.app', 'web', 1, 1],
    ['service', 'spec.selector.app', 'other', 'no', 1],
    ['service', 'spec.ports[0].targetPort', 81, 1, 1],
    ['service', 'spec.type', 'NodePort', 'no', 'no'],
    ['service', 'spec.externalIPs', ['192.0.2.1'], 'no', 'no'],
    ['configmap', 'data[app.conf]', 'workers 2', 1, 1],
    ['configmap', 'data[run.sh]', 'a', 1, 1],
    ['configmap', 'data[run.sh]', 'a\nc', 2, 1],
    ['configmap', 'data.start', 'c', 2, 1],
    ['configmap', 'data.boot', 'c', 2, 1],
    ['configmap', 'data.tool', 'c', 2, 1],
    ['configmap', 'data.mode', 'c', 1, 1],
    ['deployment', 'spec.replicas', 10_000, 'no', 1],
    ['horizontalpodautoscaler', 'spec.maxReplicas', 5, 1, 1],
    ['horizontalpodautoscaler', 'spec.maxReplicas', 3, 'no', 1],
    ['resourcequota', 'spec.hard.pods', '9', 'no', 1],
    ['networkpolicy', 'spec.ingress', [{}], 'no', 1],
  ])('%s %s = %j: %s approvers, or %s if that was healthy', (kind, field, value, ifNew, ifHealthy) => {
    const before = OBJECTS[kind] ?? {};
    const after = setField(before, field, value);
    expect([before, undefined, after].map((healthy) => countApprovers(kind, before, after, healthy))).toEqual([
      ifNew,
      ifNew,
      ifHealthy,
    ]);
  });

  it.each([
    ['ClusterIP', 1],
    ['LoadBalancer', 'no'],
  ])('of a deleted %s Service needs %s approver', (type, expected) => {
    expect(countApprovers('service', null, { spec: { type } }, { spec: { type } })).toBe(expected);
  });

  const EMPTY = { name: 'new', emptyDir: {} };

  it.each<[string, { name: string; [type: string]: unknown }, number | 'no']>([
    ['/run', EMPTY, 1],
    ['/dev/shm', EMPTY, 1],
    ['/etc/app', { name: 'new', configMap: { name: 'app' } }, 2],
    ['/etc/app', { name: 'tls', secret: {} }, 'no'],
    ['/run', { ...EMPTY, name: 'data' }, 'no'],
    ['/srv', EMPTY, 'no'],
    ['/tmp/../srv/data/wal', EMPTY, 'no'],
    ['/srv/tls', EMPTY, 'no'],
    ['/srv/host/etc', EMPTY, 'no'],
    ['/srv/cache/a', EMPTY, 'no'],
    ['/var/run/secrets/kubernetes.io', EMPTY, 'no'],
  ])('of a mount at %s of %j needs %s approvers', (path, volume, expected) => {
    const mounts = ['data', 'tls', 'host', 'cache'].map((name) => ({ name, mountPath: `/srv/${name}` }));
    const spec = {
      containers: [{ name: 'app', volumeMounts: mounts }],
      volumes: [...volumes, { name: 'tls', secret: {} }, { ...EMPTY, name: 'cache' }],
    };
    const before = { spec: { volumeClaimTemplates: [{ metadata: { name: 'data' } }], template: { spec } } };
    const mounted = setField(before, `${APP}.volumeMounts[${path}].name`, volume.name);
    const after = setField(mounted, `${POD}.volumes[${volume.name}]`, volume);
    expect(countApprovers('statefulset', before, after, before)).toBe(expected);
  });

  it.each<[string, unknown, number | 'no']>([
    ['spec.ports[0].targetPort', 81, 2],
    ['spec.selector.app', 'web', 2],
    ['spec.selector', { team: 'a' }, 'no'],
    ['spec.ports[0].port', 81, 'no'],
  ])('of an exposed Service, %s = %j, needs %s approvers', (field, value, expected) => {
    const before = setField(OBJECTS.service ?? {}, 'spec.type', 'NodePort');
    expect(countApprovers('service', before, setField(before, field, value), before)).toBe(expected);
  });

  it.each(['metadata.annotations[deprecated.daemonset.template.generation]', 'spec.healthCheckNodePort'])(
    'leaves out %s, which the server sets',
    (field) => {
      const after = setField(WEB, field, '3');
      expect([listEdits(WEB, after), getVersion(after)]).toEqual([[], getVersion(WEB)]);
    },
  );

  it('is reversed with list items in their old order', () => {
    const after = setField(WEB, `${APP}.env`, env.slice(2));
    expect(applyEdits(after, reverseEdits(listEdits(WEB, after)))).toEqual(WEB);
  });
});
