import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { MedicError } from '../../src/domain/errors.js';
import { system } from './system.js';

/** A private network for one lab's machines. They can reach only each other and the underlying machine. */
export interface LabNetwork {
  /** Name of the bridge on the underlying machine. */
  readonly bridge: string;
  /** Prefix of all addresses, such as `10.213.7`. */
  readonly prefix: string;
}

/**
 * Returns a six-character tag that distinguishes labs on this machine. It is short because interface names are limited
 * to 15 characters.
 */
export const tagOf = (dir: string): string => createHash('sha256').update(dir).digest('hex').slice(0, 6);

const bridgeOf = (dir: string): string => `medic-${tagOf(dir)}`;

/**
 * Chooses a network that no interface on this machine uses.
 *
 * @param wanted - The lab's previous prefix, which must be reused because the machines' data contains their addresses.
 * @throws MedicError `MEDIC_LAB_FAILED` if that prefix is now in use.
 */
export function planNetwork(dir: string, wanted?: string): LabNetwork {
  const running = Object.values(networkInterfaces()).flatMap((ones = []) => ones.map(({ address }) => address));
  const taken = [...running, ...routedBeside(bridgeOf(dir))];
  const isFree = (prefix: string) => !taken.some((address) => address.startsWith(`${prefix}.`));
  const first = Number.parseInt(tagOf(dir), 16);
  const all = Array.from({ length: 256 }, (_, step) => `10.213.${(first + step) % 256}`);
  const prefix = (wanted === undefined ? all : [wanted]).find(isFree);
  if (prefix !== undefined) return { bridge: bridgeOf(dir), prefix };
  const why = `the network ${wanted ?? '10.213'}.0 of this lab is in use on this machine`;
  throw new MedicError('MEDIC_LAB_FAILED', why, `End what uses it, or remove ${dir} for a new lab.`);
}

const ROUTES = '/proc/net/route';

/**
 * Returns the route destinations of all other interfaces. Node does not list a bridge whose machines were killed, but
 * its route would still capture packets.
 */
function routedBeside(bridge: string): readonly string[] {
  const table = existsSync(ROUTES) ? readFileSync(ROUTES, 'utf8') : '';
  return [...table.matchAll(/^(\S+)\t([0-9A-F]{8})\t/gm)].flatMap(([, link, destination = '']) =>
    link === bridge ? [] : [Buffer.from(destination, 'hex').reverse().join('.')],
  );
}

/** If bridged traffic passes through iptables, Docker's rules would block traffic between the machines. */
const FILTERED = '/proc/sys/net/bridge/bridge-nf-call-iptables';
const isFiltered = (): boolean => existsSync(FILTERED) && readFileSync(FILTERED, 'utf8').trim() === '1';

const rule = (bridge: string): string[] => ['FORWARD', '-i', bridge, '-o', bridge, '-j', 'ACCEPT'];

export async function addBridge({ bridge, prefix }: LabNetwork): Promise<void> {
  await system('ip', ['link', 'add', bridge, 'type', 'bridge']);
  await system('ip', ['address', 'add', `${prefix}.1/24`, 'dev', bridge]);
  await system('ip', ['link', 'set', bridge, 'up']);
  if (isFiltered()) await system('iptables', ['--wait', '-I', ...rule(bridge)]);
}

/** Removes a lab's bridge and its firewall rules, if they exist. */
export async function removeBridge(dir: string): Promise<void> {
  const bridge = bridgeOf(dir);
  while (await succeeds('iptables', ['--wait', '-C', ...rule(bridge)]))
    await system('iptables', ['--wait', '-D', ...rule(bridge)]);
  if (!existsSync(`/sys/class/net/${bridge}`)) return;
  // The kernel is slow to remove the links of killed machines, and the next machines need those names.
  for (const link of readdirSync(`/sys/class/net/${bridge}/brif`)) await succeeds('ip', ['link', 'delete', link]);
  await system('ip', ['link', 'delete', bridge]);
}

const succeeds = (program: string, args: readonly string[]): Promise<boolean> =>
  system(program, args).then(
    () => true,
    () => false,
  );
