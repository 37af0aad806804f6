import { keepPerLogin } from '../../host/logins.js';
import type { NodeDescription } from '../../subject/members.js';
import { Records } from './records.js';
import { type RunOptions, runScript, type ScriptResult } from './run-script.js';

/** The outputs that the script leaves out for `part: 'node'`. They are the same for every node on a host. */
const HOST_WIDE = 'route address routing-rule neighbour interface qdisc iptables nftables ipset sysctl'.split(' ');

/** The latest reading, by whether it was made with sudo. Its records are `null` if it was incomplete. */
const getReadings = keepPerLogin(
  () => new Map<boolean, { readonly atMs: number; readonly records: Promise<Records | null> }>(),
);

export interface SharingOptions extends RunOptions {
  /** Accepts the host-wide facts that another node's snapshot has read after this time. By default, they are read now. */
  readonly hostFactsAfterMs?: number;
}

/** Reads a node, and the network configuration and sysctls of its host unless a recent snapshot has them. */
export async function readNodeAndHost(
  node: NodeDescription,
  { hostFactsAfterMs, ...options }: SharingOptions,
  deps: Parameters<typeof runScript>[2],
): Promise<ScriptResult> {
  const host = deps.hosts.get(node.host);
  if (!host || hostFactsAfterMs === undefined || node.runner.kind === 'lab') return runScript(node, options, deps);
  const latest = getReadings(host).get(node.sudo);
  const shared = latest && latest.atMs > hostFactsAfterMs && (await latest.records);
  if (shared) {
    const hasRootShell = shared.output('uid') === '0';
    const own = await runScript(node, { ...options, part: 'node', isPeriodic: true, hasRootShell }, deps);
    own.records.copyOutputs(shared, HOST_WIDE);
    return own;
  }
  const atMs = deps.now();
  const reading = runScript(node, { ...options, isPeriodic: true }, deps);
  getReadings(host).set(node.sudo, { atMs, records: reading.then(selectHostWide, () => null) });
  return reading;
}

function selectHostWide({ records, failure }: ScriptResult): Records | null {
  if (failure !== null || records.output('late') !== undefined) return null;
  const selected = new Records('');
  selected.copyOutputs(records, [...HOST_WIDE, 'uid']);
  return selected;
}
