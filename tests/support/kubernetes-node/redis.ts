import { until } from '../until.js';
import { type KubernetesNode, REDIS_IMAGE } from './node.js';

/** The name under which the Sentinels monitor the primary. */
export const PRIMARY_NAME = 'main';

/**
 * Script that starts a Redis server. It asks the Sentinels which server is the primary. If there are no Sentinels yet,
 * `redis-0` is the primary.
 */
const START_SERVER = `self=$HOSTNAME.redis.$DOMAIN
primary=$(timeout 2 redis-cli -h sentinel.$DOMAIN -p 26379 sentinel get-master-addr-by-name ${PRIMARY_NAME} | grep '^redis-')
primary=\${primary:-redis-0.redis.$DOMAIN}
[ $primary = $self ] || follow="--replicaof $primary 6379"
exec redis-server /etc/redis/redis.conf --replica-announce-ip $self $follow`;

const START_SENTINEL = `[ -e /data/sentinel.conf ] || cat > /data/sentinel.conf <<END
protected-mode no
sentinel resolve-hostnames yes
sentinel announce-hostnames yes
sentinel announce-ip $HOSTNAME.sentinel.$DOMAIN
sentinel monitor ${PRIMARY_NAME} redis-0.redis.$DOMAIN 6379 2
sentinel down-after-milliseconds ${PRIMARY_NAME} 5000
sentinel failover-timeout ${PRIMARY_NAME} 15000
END
exec redis-sentinel /data/sentinel.conf`;

const REDIS_CONF = 'dir /data\nappendonly yes\nprotected-mode no\nrepl-diskless-sync-delay 0\n';

/**
 * Deploys the StatefulSets `redis` and `sentinel`, with three pods each, into an existing namespace. Each has a headless
 * Service of the same name, and its members announce their DNS names. The servers read the ConfigMap `redis`.
 */
export async function deployRedisWithSentinel(node: KubernetesNode, namespace: string): Promise<void> {
  const deploy = async (name: string, port: number, script: string) => {
    await node.apply(buildWorkload({ name, namespace, port, script }), namespace);
    await node.kubectl('rollout', 'status', `statefulset/${name}`, `--namespace=${namespace}`, '--timeout=180s');
  };
  const config = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'redis' },
    data: { 'redis.conf': REDIS_CONF },
  };
  await node.apply([config], namespace);
  await deploy('redis', 6379, START_SERVER);
  await deploy('sentinel', 26379, START_SENTINEL);
  for (const pod of ['sentinel-0', 'sentinel-1', 'sentinel-2']) {
    const knowsAll = async () =>
      (await runRedisCli(node, { namespace, pod }, 'info', 'sentinel')).includes('slaves=2,sentinels=3') || undefined;
    await until(`${pod} to know all members`, knowsAll, { deadlineMs: 90_000, everyMs: 1000 });
  }
}

/** Runs `redis-cli` in a pod, against the server or Sentinel of that pod. */
export function runRedisCli(
  node: KubernetesNode,
  { namespace, pod }: { readonly namespace: string; readonly pod: string },
  ...command: string[]
): Promise<string> {
  const port = pod.startsWith('sentinel') ? '26379' : '6379';
  return node.kubectl('exec', `--namespace=${namespace}`, pod, '--', 'redis-cli', '-p', port, ...command);
}

function buildWorkload({
  name,
  namespace,
  port,
  script,
}: {
  name: string;
  namespace: string;
  port: number;
  script: string;
}) {
  const labels = { app: name };
  const isServer = name === 'redis';
  const container = {
    name,
    image: REDIS_IMAGE,
    imagePullPolicy: 'Never',
    command: ['sh', '-c', script],
    env: [{ name: 'DOMAIN', value: `${namespace}.svc.cluster.local` }],
    ports: [{ containerPort: port }],
    readinessProbe: { tcpSocket: { port }, periodSeconds: 1 },
    resources: { limits: { memory: '128Mi' } },
    volumeMounts: [
      { name: 'data', mountPath: '/data' },
      ...(isServer ? [{ name: 'config', mountPath: '/etc/redis' }] : []),
    ],
  };
  const volumes = isServer ? [{ name: 'config', configMap: { name: 'redis' } }] : [];
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  return [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      spec: { clusterIP: 'None', publishNotReadyAddresses: true, selector: labels, ports: [{ port }] },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name },
      spec: {
        serviceName: name,
        replicas: 3,
        podManagementPolicy: isServer ? 'OrderedReady' : 'Parallel',
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: { terminationGracePeriodSeconds: 2, containers: [container], volumes },
        },
        volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
      },
    },
  ];
}
