import type { Lab } from '../../lab/labd/client.js';
import { listPdStores, readPd } from './pd-api.js';

/** Prints firewall rules, qdiscs, network settings and files other than data and logs. Binaries are read-only. */
const HOST_STATE_SCRIPT = `iptables-save | grep ^-A; tc qdisc show; ip -o link | cut -d' ' -f2-5; ls -A /tmp /var/tmp /tidb-data
find /etc /tidb-deploy -xdev -type f ! -path '*/log/*' ! -path '*/bin/*-server' -print0 | sort -z | xargs -0 sha256sum | sha256sum`;

interface Region extends Readonly<Record<'id' | 'start_key' | 'end_key', unknown>> {
  readonly peers: readonly { readonly role_name?: string }[];
}

const sortByJson = <T>(list: readonly T[] | null): T[] =>
  (list ?? []).toSorted((a, b) => JSON.stringify(a).localeCompare(JSON.stringify(b)));

/**
 * Returns a snapshot of the cluster and its hosts, to check that a fault and its repair left nothing changed. It ignores
 * what PD changes by itself: leaders, replica placement, ages and counts.
 *
 * @throws MedicError `MEDIC_CHAOS_TARGET` if PD does not answer.
 */
export async function takeTikvSnapshot(lab: Lab): Promise<string> {
  const nodes = (await lab.ps()).map(({ name, state, stoppedByRequest }) => ({ name, state, stoppedByRequest }));
  const hosts = await Promise.all(nodes.flatMap(({ name }) => lab.hosts?.run(name, HOST_STATE_SCRIPT) ?? []));
  const read = <T>(path: string) => readPd<T>(lab.topology(), path);
  const facts = await Promise.all([
    read<{ members: { name: string }[] }>('/members').then(({ members }) => members.map(({ name }) => name).sort()),
    listPdStores(lab.topology()).then((stores) => sortByJson(stores.map(({ leaders, regions, ...kept }) => kept))),
    read<{ regions: Region[] }>('/regions').then(({ regions }) => sortByJson(regions.map(summariseRegion))),
    read<string[] | null>('/schedulers?status=paused').then(sortByJson),
    read<string[]>('/schedulers').then(sortByJson),
    read('/config/schedule'),
    read('/config/replicate'),
  ]);
  return JSON.stringify({ nodes, hosts, facts }, null, 1);
}

function summariseRegion({ id, start_key, end_key, peers }: Region) {
  return { id, start_key, end_key, roles: peers.map(({ role_name }) => role_name ?? 'Voter').sort() };
}
