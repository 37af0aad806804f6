import type { Lab } from '../../lab/labd/client.js';
import { runOnHost } from './host-fault.js';

/** Returns a node's client address. */
export function getNodeAddress(lab: Lab, node: string): { readonly host: string; readonly port: string } {
  const { pd, stores } = lab.topology();
  const store = stores.find(({ name }) => name === node);
  const { hostname: host, port } = new URL(
    store ? `tcp://${store.address}` : (pd.find(({ name }) => name === node)?.clientUrl ?? ''),
  );
  return { host, port };
}

/** Measures the time to connect from one node to another. Returns `null` if no connection is made within a second. */
export async function measureConnectMs(lab: Lab, from: string, to: string): Promise<number | null> {
  const { host, port } = getNodeAddress(lab, to);
  const connect = `timeout 1 bash -c ': </dev/tcp/${host}/${port}' 2>/dev/null`;
  const output = await runOnHost(lab, from, `s=$(date +%s%N); ${connect} && echo $(($(date +%s%N) - s)) || echo no`);
  return output.trim() === 'no' ? null : Number(output) / 1e6;
}
