import { installCondaPrograms } from '../conda.js';

export const KUBERNETES_VERSION = '1.34.3';

const ARCHIVES = [
  {
    name: `kubernetes-server-${KUBERNETES_VERSION}-h6950dcc_0`,
    sha256: '631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907',
    files: ['bin/kube-apiserver', 'bin/kube-controller-manager', 'bin/kube-scheduler'],
  },
  {
    name: `kubernetes-node-${KUBERNETES_VERSION}-h6950dcc_0`,
    sha256: 'd1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16',
    files: ['bin/kube-proxy', 'bin/kubeadm', 'bin/kubelet'],
  },
  {
    name: `kubernetes-client-${KUBERNETES_VERSION}-h6950dcc_0`,
    sha256: '1d64241b9bc5bd6513094543b98e19ce80918b9df392cee6e001aebaafadcc8e',
    files: ['bin/kubectl'],
  },
  {
    name: 'kubernetes-helm-4.2.0-h519d9b9_0',
    sha256: '3ffe57d53a8e727ac8c896efad0c2cd334bda2aa9d79332a0b63beccbbff693b',
    files: ['bin/helm'],
  },
  {
    name: 'etcd-3.4.16-ha8f183a_0',
    format: 'tar.bz2',
    sha256: '0ecaf7feef2caa0eb0d9f7fb5054c40a54d269167020ec870f8697617361e8a4',
    files: ['bin/etcd'],
  },
  {
    name: 'coredns-1.8.4-ha8f183a_0',
    format: 'tar.bz2',
    sha256: 'c08a38880c25d4e5ac2be81f308530d3be55a25b7ee6cbeea67552a449273c7e',
    files: ['bin/coredns'],
  },
] as const;

/** Installs Kubernetes, etcd, CoreDNS and Helm into the user's cache. Returns the folder with their programs. */
export const installKubernetes = (): Promise<string> => installCondaPrograms(...ARCHIVES);
