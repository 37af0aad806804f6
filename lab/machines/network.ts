import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { MedicError } from '../../src/domain/errors.js';
import { system } from './system.js';

/** A network of their own for the machines of one lab: they reach each other and this machine, nothing else. */
export interface LabNetwork {
  /** The bridge on this machine. */
  readonly bridge: string;
  /** `10.213.7`: what all addresses begin with. */
  readonly prefix: string;
}

/** Twelve letters that tell one lab from another on this machine: names of interfaces have 15 at most. */
export const tagOf = (dir: string): string => createHash('sha256').update(dir).digest('hex').slice(0, 6);

const bridgeOf = (dir: string): string => `medic-${tagOf(dir)}`;

/**
 * A network that no interface of this machine is in.
 *
 * @param wanted - the prefix that the machines of this lab had before: their data names their addresses
 * @throws MedicError `MEDIC_LAB_FAILED` when that one is taken by now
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

/** Node lists no bridge whose machines were killed, but its route would still take the packets. */
function routedBeside(bridge: string): readonly string[] {
  const table = existsSync(ROUTES) ? readFileSync(ROUTES, 'utf8') : '';
  return [...table.matchAll(/^(\S+)\t([0-9A-F]{8})\t/gm)].flatMap(([, link, destination = '']) =>
    link === bridge ? [] : [Buffer.from(destination, 'hex').reverse().join('.')],
  );
}

/** Where bridges are filtered as routes are, Docker's rules would keep the machines apart. */
const FILTERED = '/proc/sys/net/bridge/bridge-nf-call-iptables';
const isFiltered = (): boolean => existsSync(FILTERED) && readFileSync(FILTERED, 'utf8').trim() === '1';

const rule = (bridge: string): string[] => ['FORWARD', '-i', bridge, '-o', bridge, '-j', 'ACCEPT'];

export async function addBridge({ bridge, prefix }: LabNetwork): Promise<void> {
  await system('ip', ['link', 'add', bridge, 'type', 'bridge']);
  await system('ip', ['address', 'add', `${prefix}.1/24`, 'dev', bridge]);
  await system('ip', ['link', 'set', bridge, 'up']);
  if (isFiltered()) await system('iptables', ['--wait', '-I', ...rule(bridge)]);
}

/** Removes the bridge of a lab and its rules; nothing happens when there are none. */
export async function removeBridge(dir: string): Promise<void> {
  const bridge = bridgeOf(dir);
  while (await succeeds('iptables', ['--wait', '-C', ...rule(bridge)]))
    await system('iptables', ['--wait', '-D', ...rule(bridge)]);
  if (!existsSync(`/sys/class/net/${bridge}`)) return;
  // The kernel takes its time over the links of machines that were killed, and the next ones need their names.
  for (const link of readdirSync(`/sys/class/net/${bridge}/brif`)) await succeeds('ip', ['link', 'delete', link]);
  await system('ip', ['link', 'delete', bridge]);
}

const succeeds = (program: string, args: readonly string[]): Promise<boolean> =>
  system(program, args).then(
    () => true,
    () => false,
  );
