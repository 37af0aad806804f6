import type { Target } from '../../../src/domain/ids.js';
import { addressOf, addressText } from '../../../src/subject/address.js';
import type { HostSettings } from '../../../src/subject/settings.js';
import type { Kept } from '../observe/node.js';
import type { RedisPicture } from '../picture.js';

/** `cache-1:6379` for a host that medic.yaml names, else its address. */
export const namesBy =
  (hosts: readonly HostSettings[]) =>
  (address: string): Target => {
    const { host, port } = addressOf(address);
    const found = hosts.find((one) => one.address.toLowerCase() === host);
    return addressText({ host: found?.name ?? host, port });
  };

/** What was remembered of the servers. */
export const keptIn = (memory: unknown): readonly Kept[] => (Array.isArray(memory) ? (memory as Kept[]) : []);

/** Where servers and Sentinels are reached. */
export const addressesIn = ({ servers, sentinels }: RedisPicture): readonly string[] =>
  [...servers, ...sentinels].map(({ address }) => address);

export const endpointsOf = (addresses: readonly string[]): Readonly<Record<string, string>> =>
  Object.fromEntries(addresses.map((address) => [address, 'redis']));

/** By its address, or by its host where only one server is there. */
export function nodeAt({ servers, sentinels }: RedisPicture, address: string): Target | null {
  const all = [...servers, ...sentinels];
  const exact = all.find((node) => node.address === address || node.name === address);
  const there = all.filter((node) => addressOf(node.address).host === addressOf(address).host);
  return exact?.name ?? (there.length === 1 ? (there[0]?.name ?? null) : null);
}
