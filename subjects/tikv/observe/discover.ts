import { z } from 'zod';
import type { Reading } from '../../../src/domain/monitor/reading.js';
import { addressOf, addressText, reachedAt } from '../../../src/subject/address.js';
import type { InventoryStore, TikvInventory } from '../inventory.js';
import type { HttpAccess } from './http.js';
import { createPdClient } from './pd-client.js';
import { doorsTo } from './pd-doors.js';
import { type PdReader, readPd } from './pd-readings.js';

/** What is known of a cluster before anything of it was found. */
export interface DiscoverOptions {
  /** Origins of some members of PD. */
  readonly endpoints: readonly string[];
  readonly access: () => HttpAccess;
  readonly requestMs: number;
  readonly clock: () => number;
  /** Names of hosts by their address, for the names of stores. */
  readonly hostNames: ReadonlyMap<string, string>;
  /** Who was there before: asked when no endpoint answers, and its stores keep their names. */
  readonly before?: TikvInventory;
}

/** A cluster as its PD describes it. */
export interface Discovered {
  readonly clusterId: string;
  readonly inventory: TikvInventory;
  /** Of PD and of the stores, each once: `v8.5.5`. */
  readonly versions: { readonly pd: readonly string[]; readonly stores: readonly string[] };
}

const id = z.union([z.number(), z.string()]).transform(String);
const membersSchema = z.object({
  header: z.object({ cluster_id: id }),
  members: z.array(
    z.object({
      name: z.string().optional(),
      client_urls: z.array(z.string()).nullish(),
      peer_urls: z.array(z.string()).nullish(),
      binary_version: z.string().default('unknown'),
    }),
  ),
});
const storesSchema = z.object({
  stores: z.array(
    z.object({
      store: z.object({
        id,
        address: z.string(),
        status_address: z.string().default(''),
        version: z.string().default('unknown'),
        state_name: z.string(),
        labels: z.array(z.object({ key: z.string(), value: z.string() })).nullish(),
      }),
    }),
  ),
});

/** Asks PD who is there: two requests. A gap says why PD could not be read. */
export async function discover(options: DiscoverOptions): Promise<Reading<Discovered>> {
  const { endpoints, access, requestMs, clock, hostNames, before } = options;
  const pd = createPdClient({ endpoints: doorsTo(before?.pd ?? [], endpoints), requestMs, access });
  const reader: PdReader = { pd, clock };
  const members = await readPd(reader, { path: '/pd/api/v1/members', schema: membersSchema });
  if (!members.known) return members;
  const stores = await readPd(reader, { path: '/pd/api/v1/stores', schema: storesSchema });
  if (!stores.known) return stores;
  const listed = stores.value.stores.map(({ store }) => store).filter(({ state_name }) => state_name !== 'Tombstone');
  const inventory: TikvInventory = {
    subject: 'tikv',
    pd: members.value.members.flatMap((member) => memberOf(member, endpoints)),
    stores: storesOf(listed, { endpoints, hostNames, before }),
  };
  const versions = {
    pd: distinct(members.value.members.map(({ binary_version }) => binary_version)),
    stores: distinct(listed.map(({ version }) => version)),
  };
  return { ...members, value: { clusterId: members.value.header.cluster_id, inventory, versions } };
}

/** Before PD has said anything: its endpoints stand for its members, and there are no stores. */
export const unseenInventory = (endpoints: readonly string[]): TikvInventory => ({
  subject: 'tikv',
  pd: asMembers(endpoints),
  stores: [],
});

const asMembers = (endpoints: readonly string[]) =>
  endpoints.map((clientUrl) => ({ name: new URL(clientUrl).host, clientUrl }));

/**
 * An endpoint that we were given is known to be open to us; what a member advertises may be an address of an inner network, or
 * of nobody.
 */
function memberOf(
  { name, client_urls, peer_urls }: z.infer<typeof membersSchema>['members'][number],
  endpoints: readonly string[],
): TikvInventory['pd'][number][] {
  const [peer] = originsOf(peer_urls);
  const urls = originsOf(client_urls).map((url) => [peer, endpoints[0]].reduce(openedBy, url));
  const clientUrl = urls.find((url) => endpoints.includes(url)) ?? urls[0];
  // A member without a name was added and never started.
  return name && clientUrl ? [{ name, clientUrl }] : [];
}

const originsOf = (urls: readonly string[] | null | undefined): string[] =>
  (urls ?? []).filter((url) => URL.canParse(url)).map((url) => new URL(url).origin);

const openedBy = (url: string, node: string | undefined): string =>
  node === undefined ? url : `${new URL(url).protocol}//${reachedAt(new URL(url).host, new URL(node).host)}`;

type Listed = z.infer<typeof storesSchema>['stores'][number]['store'];

/**
 * Stores by their ids. One whose host was lost for good may stand beside its successor at the same address: the name belongs to
 * whoever had it, then to the one that lives; the other is called by its id.
 */
function storesOf(
  listed: readonly Listed[],
  { endpoints, hostNames, before }: Pick<DiscoverOptions, 'endpoints' | 'hostNames' | 'before'>,
): readonly InventoryStore[] {
  const hadItsName = ({ id }: Listed) => before?.stores.some((old) => old.id === id && old.name !== `store-${id}`);
  const claim = (store: Listed) => (hadItsName(store) ? 0 : store.state_name === 'Up' ? 1 : 2);
  const taken = new Set<string>();
  const nameFor = ({ id, address }: Listed): string => {
    const { host, port } = addressOf(address);
    const name = addressText({ host: hostNames.get(host) ?? host, port });
    if (taken.has(name)) return `store-${id}`;
    taken.add(name);
    return name;
  };
  const seenFrom = new URL(endpoints[0] ?? 'http://localhost').host;
  return [...listed]
    .sort((a, b) => claim(a) - claim(b) || Number(a.id) - Number(b.id))
    .map((store) => ({
      id: store.id,
      name: nameFor(store),
      address: store.address,
      statusAddress: reachedAt(store.status_address || store.address, reachedAt(store.address, seenFrom), seenFrom),
      ...(isTiflash(store) ? { engine: 'tiflash' as const } : {}),
    }))
    .sort((a, b) => a.name.localeCompare(b.name));
}

/** TiFlash labels itself so (`tiflash_compute` where it keeps no data). */
const isTiflash = ({ labels }: Listed): boolean =>
  labels?.some(({ key, value }) => key === 'engine' && value.startsWith('tiflash')) ?? false;

const distinct = (texts: readonly string[]): string[] =>
  [...new Set(texts.map((text) => (text.startsWith('v') || text === 'unknown' ? text : `v${text}`)))].sort();
