import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { MedicError } from '../../src/domain/errors.js';
import { runSystemCommand } from './system.js';

/** A private network for one lab's machines. They can reach only each other and the computer that hosts the lab. */
export interface LabNetwork {
  /** Name of the bridge on the computer that hosts the lab. */
  readonly bridge: string;
  /** Prefix of all addresses, such as `10.213.7`. */
  readonly prefix: string;
}

/**
 * Returns a six-character tag that distinguishes labs on this machine. It is short because interface names are limited
 * to 15 characters.
 */
export const getLabTag = (dir: string): string => createHash('sha256').update(dir).digest('hex').slice(0, 6);

const getBridgeName = (dir: string): string => `medic-${getLabTag(dir)}`;

/**
 * Chooses a network that no interface on this machine uses.
 *
 * @param wanted - The lab's previous prefix, which must be reused because the machines' data contains their addresses.
 * @throws MedicError `MEDIC_LAB_FAILED` if that prefix is now in use.
 */
export function planNetwork(dir: string, wanted?: string): LabNetwork {
  const running = Object.values(networkInterfaces()).flatMap((ones = []) => ones.map(({ address }) => address));
  const taken = [...running, ...listOtherRoutes(getBridgeName(dir))];
  const isFree = (prefix: string) => !taken.some((address) => address.startsWith(`${prefix}.`));
  const first = Number.parseInt(getLabTag(dir), 16);
  const all = Array.from({ length: 256 }, (_, step) => `10.213.${(first + step) % 256}`);
  const prefix = (wanted === undefined ? all : [wanted]).find(isFree);
  if (prefix !== undefined) return { bridge: getBridgeName(dir), prefix };
  const why =
    wanted === undefined
      ? 'every subnet of the lab network 10.213.0.0/16 is already in use on this machine'
      : `this lab's network, ${wanted}.0, is already in use on this machine`;
  throw new MedicError(
    'MEDIC_LAB_FAILED',
    why,
    `Stop whatever is using that network, or remove ${dir} to create a new lab.`,
  );
}

const ROUTE_TABLE_FILE = '/proc/net/route';

/**
 * Returns the route destinations of all network interfaces except `bridge`. Reads the kernel's routing table instead of
 * asking Node.js for the interfaces. Node.js omits the bridge of a lab whose machines were killed, even though packets
 * are still routed to that bridge.
 */
function listOtherRoutes(bridge: string): readonly string[] {
  const table = existsSync(ROUTE_TABLE_FILE) ? readFileSync(ROUTE_TABLE_FILE, 'utf8') : '';
  return [...table.matchAll(/^(\S+)\t([0-9A-F]{8})\t/gm)].flatMap(([, link, destination = '']) =>
    link === bridge ? [] : [Buffer.from(destination, 'hex').reverse().join('.')],
  );
}

/**
 * Kernel setting that says whether bridged traffic passes through iptables. If it does, Docker's rules would block
 * traffic between the lab's machines.
 */
const BRIDGE_FILTER_FILE = '/proc/sys/net/bridge/bridge-nf-call-iptables';
const isBridgeFiltered = (): boolean =>
  existsSync(BRIDGE_FILTER_FILE) && readFileSync(BRIDGE_FILTER_FILE, 'utf8').trim() === '1';

const buildForwardRule = (bridge: string): string[] => ['FORWARD', '-i', bridge, '-o', bridge, '-j', 'ACCEPT'];

export async function addBridge({ bridge, prefix }: LabNetwork): Promise<void> {
  await runSystemCommand('ip', ['link', 'add', bridge, 'type', 'bridge']);
  await runSystemCommand('ip', ['address', 'add', `${prefix}.1/24`, 'dev', bridge]);
  await runSystemCommand('ip', ['link', 'set', bridge, 'up']);
  if (isBridgeFiltered()) await runSystemCommand('iptables', ['--wait', '-I', ...buildForwardRule(bridge)]);
}

/** Removes a lab's bridge and its firewall rules, if they exist. */
export async function removeBridge(dir: string): Promise<void> {
  const bridge = getBridgeName(dir);
  while (await succeeds('iptables', ['--wait', '-C', ...buildForwardRule(bridge)]))
    await runSystemCommand('iptables', ['--wait', '-D', ...buildForwardRule(bridge)]);
  if (!existsSync(`/sys/class/net/${bridge}`)) return;
  // Delete the bridge's interfaces explicitly. The kernel is slow to remove the interfaces of killed machines, and new
  // machines need to reuse their names.
  for (const link of readdirSync(`/sys/class/net/${bridge}/brif`)) await succeeds('ip', ['link', 'delete', link]);
  await runSystemCommand('ip', ['link', 'delete', bridge]);
}

const succeeds = (program: string, args: readonly string[]): Promise<boolean> =>
  runSystemCommand(program, args).then(
    () => true,
    () => false,
  );
