import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { IsolatedHost } from '../isolated-host/host.js';
import { until } from '../until.js';
import { KUBERNETES_VERSION } from './programs.js';

export const NODE_NAME = 'node1';
export const PAUSE_IMAGE = 'localhost/pause:1';

const SERVICE_CIDR = '10.96.0.0/16';
const POD_CIDR = '10.244.0.0/24';
/**
 * Sysctl values without which the kubelet exits. Setting them would affect the whole machine, so files with these
 * values are bind-mounted over `/proc/sys` instead.
 */
const KUBELET_SYSCTLS = { 'kernel/panic': 10, 'kernel/panic_on_oops': 1, 'vm/overcommit_memory': 1 };

export const getAdminKubeconfig = (host: IsolatedHost): string => join(host.folder, 'super-admin.conf');

/**
 * Waits until a command succeeds inside the host. If the wait times out, the error includes the end of the daemon's
 * log.
 */
export async function waitForCommand(host: IsolatedHost, daemon: string, [file = '', ...args]: readonly string[]) {
  const succeeds = async () => (await host.run(file, args, { reject: false })).exitCode === 0 || undefined;
  const seen = () => host.readLog(daemon).slice(-3000);
  await until(`${daemon} to be ready`, succeeds, { deadlineMs: 120_000, everyMs: 500, seen });
}

function writeConfig(host: IsolatedHost, name: string, content: string | object): string {
  const path = join(host.folder, name);
  writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  return path;
}

/** Starts etcd, the API server, the controllers and the scheduler. */
export async function startControlPlane(host: IsolatedHost): Promise<void> {
  const { address, folder } = host;
  const pki = join(folder, 'pki');
  const etcd = 'http://127.0.0.1:2379';
  host.startDaemon('etcd', 'etcd', ['--data-dir=etcd', '--unsafe-no-fsync']);
  await createCertificates(host);
  host.startDaemon('kube-apiserver', 'kube-apiserver', [
    ...[`--etcd-servers=${etcd}`, `--advertise-address=${address}`, `--bind-address=${address}`],
    ...[`--service-cluster-ip-range=${SERVICE_CIDR}`, '--authorization-mode=Node,RBAC'],
    ...[`--client-ca-file=${pki}/ca.crt`, `--tls-cert-file=${pki}/apiserver.crt`],
    `--tls-private-key-file=${pki}/apiserver.key`,
    `--kubelet-client-certificate=${pki}/apiserver-kubelet-client.crt`,
    `--kubelet-client-key=${pki}/apiserver-kubelet-client.key`,
    '--kubelet-preferred-address-types=InternalIP',
    '--service-account-issuer=https://kubernetes.default.svc.cluster.local',
    ...[`--service-account-key-file=${pki}/sa.pub`, `--service-account-signing-key-file=${pki}/sa.key`],
  ]);
  await waitForCommand(host, 'kube-apiserver', ['kubectl', 'get', '--raw=/readyz']);
  const alone = ['--leader-elect=false', '--secure-port=0', `--kubeconfig=${getAdminKubeconfig(host)}`];
  host.startDaemon('kube-controller-manager', 'kube-controller-manager', [
    ...alone,
    ...[`--service-account-private-key-file=${pki}/sa.key`, `--root-ca-file=${pki}/ca.crt`],
    ...[`--flex-volume-plugin-dir=${folder}/volume-plugins`, '--pvclaimbinder-sync-period=2s'],
    // Use a long grace period, so that Kubernetes does not mark the only node as lost when the test machine is
    // overloaded.
    '--node-monitor-grace-period=10m',
  ]);
  host.startDaemon('kube-scheduler', 'kube-scheduler', alone);
}

async function createCertificates(host: IsolatedHost): Promise<void> {
  const apiVersion = 'kubeadm.k8s.io/v1beta4';
  const documents = [
    {
      apiVersion,
      kind: 'InitConfiguration',
      localAPIEndpoint: { advertiseAddress: host.address },
      nodeRegistration: { name: NODE_NAME },
    },
    {
      apiVersion,
      kind: 'ClusterConfiguration',
      // Without a version, kubeadm looks up the latest one on the internet.
      kubernetesVersion: `v${KUBERNETES_VERSION}`,
      certificatesDir: join(host.folder, 'pki'),
      encryptionAlgorithm: 'ECDSA-P256',
      networking: { serviceSubnet: SERVICE_CIDR },
    },
  ];
  const config = writeConfig(host, 'kubeadm.yaml', documents.map((one) => JSON.stringify(one)).join('\n---\n'));
  await host.run('kubeadm', ['init', 'phase', 'certs', 'all', `--config=${config}`]);
  await host.run('kubeadm', [
    'init',
    'phase',
    'kubeconfig',
    'all',
    `--config=${config}`,
    `--kubeconfig-dir=${host.folder}`,
  ]);
}

export async function startContainerd(host: IsolatedHost, cniPlugins: string): Promise<void> {
  mkdirSync(join(host.folder, 'cni'));
  const ipam = { type: 'host-local', ranges: [[{ subnet: POD_CIDR }]] };
  const bridge = { type: 'bridge', bridge: 'cni0', isDefaultGateway: true, hairpinMode: true, ipam };
  writeConfig(host, 'cni/10-pods.conflist', { cniVersion: '1.0.0', name: 'pods', plugins: [bridge] });
  const config = `version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${PAUSE_IMAGE}"
  # Lowering a score needs CAP_SYS_RESOURCE.
  restrict_oom_score_adj = true
  disable_apparmor = true
[plugins."io.containerd.grpc.v1.cri".cni]
  bin_dir = "${cniPlugins}"
  conf_dir = "${host.folder}/cni"
`;
  host.startDaemon('containerd', 'containerd', ['--config', writeConfig(host, 'containerd.toml', config)]);
  await waitForCommand(host, 'containerd', ['ctr', 'version']);
}

/** Starts the kubelet, kube-proxy and CoreDNS. The control plane and containerd must be running. */
export async function startNodeDaemons(host: IsolatedHost): Promise<void> {
  const { address, folder } = host;
  const admin = getAdminKubeconfig(host);
  for (const [name, value] of Object.entries(KUBELET_SYSCTLS))
    await host.run('mount', ['--bind', writeConfig(host, name.replace('/', '.'), `${value}\n`), `/proc/sys/${name}`]);
  await host.run('ip', ['route', 'add', SERVICE_CIDR, 'dev', 'node0']);
  const kubelet = writeConfig(host, 'kubelet.json', {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    containerRuntimeEndpoint: 'unix:///run/containerd/containerd.sock',
    cgroupDriver: 'cgroupfs',
    failSwapOn: false,
    oomScoreAdj: 0,
    volumePluginDir: `${folder}/volume-plugins`,
    authentication: { x509: { clientCAFile: `${folder}/pki/ca.crt` } },
    clusterDNS: [address],
    clusterDomain: 'cluster.local',
    resolvConf: '',
    // Disable image garbage collection, because an imported image could not be pulled again.
    imageGCHighThresholdPercent: 100,
    evictionHard: { 'memory.available': '100Mi', 'nodefs.available': '1%', 'imagefs.available': '1%' },
    // These are shorter than the defaults, so that tests wait less.
    nodeStatusUpdateFrequency: '2s',
    syncFrequency: '10s',
    volumeStatsAggPeriod: '5s',
  });
  host.startDaemon('kubelet', 'kubelet', [
    ...[`--config=${kubelet}`, `--kubeconfig=${folder}/kubelet.conf`, `--node-ip=${address}`],
  ]);
  host.startDaemon('kube-proxy', 'kube-proxy', [
    ...[`--kubeconfig=${admin}`, '--proxy-mode=iptables', `--cluster-cidr=${POD_CIDR}`],
    ...['--conntrack-max-per-core=0', '--oom-score-adj=0'],
  ]);
  // Lets processes on the node resolve `NAME.NAMESPACE.svc`, as pods do.
  await host.run('tee', ['--append', '/etc/resolv.conf'], { input: 'search cluster.local\noptions ndots:5\n' });
  const corefile = `cluster.local:53 {
  bind ${address}
  kubernetes cluster.local {
    ttl 1
    kubeconfig ${admin} kubernetes-super-admin@kubernetes
  }
}
`;
  host.startDaemon('coredns', 'coredns', ['-conf', writeConfig(host, 'Corefile', corefile)]);
}
