import { join } from 'node:path';
import { installCondaPackages } from '../conda.js';

export const KUBERNETES_VERSION = '1.34.3';

/** Installs Kubernetes, etcd, CoreDNS and Helm into the user's cache. Returns the folder with their programs. */
export async function installKubernetes(): Promise<string> {
  const prefix = await installCondaPackages({
    'kubernetes-server': KUBERNETES_VERSION,
    'kubernetes-client': KUBERNETES_VERSION,
    'kubernetes-helm': '4.2.0',
    etcd: '3.4.16',
    coredns: '1.8.4',
  });
  return join(prefix, 'bin');
}
