export const SERVICE_NAMES = ['host', 'containers', 'postgresql', 'mysql', 'etcd', 'redis', 'pods'] as const;
type ServiceName = (typeof SERVICE_NAMES)[number];

export const HOST = 'node-1';

/** Builds a medic.yaml with one service, whose every address is `port` on this machine. */
export function buildConfig(name: ServiceName, port: number): object {
  const address = `127.0.0.1:${port}`;
  const host = { name: HOST, address: '127.0.0.1', transport: 'ssh', access: 'repair' };
  const common = { hosts: [host], port };
  const own = { type: 'service', dataDirs: ['/var/lib/shop'] };
  const services: Record<ServiceName, object> = {
    host: { ...common, ...own, unit: 'shop' },
    containers: { ...common, ...own, container: 'shop-api-1', hosts: [{ ...host, containers: 'docker' }] },
    postgresql: { ...common, use: 'postgresql' },
    mysql: { ...common, use: 'mysql' },
    etcd: { ...common, use: 'etcd' },
    redis: {
      type: 'redis',
      redis: { endpoints: [`redis://${address}`] },
      hosts: [{ ...host, services: ['redis-server'] }],
    },
    pods: {
      type: 'service',
      kubernetes: { url: `https://${address}`, namespace: 'shop', workloads: ['deployment/api'] },
    },
  };
  const tools = { prometheus: { url: `http://${address}` } };
  return { version: 1, subjects: [{ name, environment: 'production', autonomy: 'ask', tools, ...services[name] }] };
}
