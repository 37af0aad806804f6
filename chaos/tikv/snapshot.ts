import type { Lab } from '../../lab/labd/client.js';
import { MedicError } from '../../src/domain/errors.js';
import { runOnHost } from './host-fault.js';

const REQUEST_TIMEOUT_MS = 2_000;

/**
 * Returns a snapshot of the cluster, used to check that injecting and removing a fault left nothing changed.
 *
 * It covers nodes and how they stopped, PD members, store states, labels and weights, regions with their peer roles,
 * schedulers and configuration. For nodes with their own hosts, it also covers host state. It ignores what PD changes
 * by itself: leaders, replica placement, ages and counts.
 *
 * @throws MedicError `MEDIC_CHAOS_TARGET` if no PD member answers every query.
 */
export async function takeTikvSnapshot(lab: Lab): Promise<string> {
  const nodes = await lab.ps();
  const hosts = lab.hosts ? await Promise.all(nodes.map(({ name }) => runOnHost(lab, name, HOST_STATE_SCRIPT))) : [];
  const selectorEntries = Object.entries(SELECTORS_BY_PATH);
  for (const { clientUrl } of lab.topology().pd) {
    const facts = await Promise.all(selectorEntries.map(([path, pick]) => fetchFields(`${clientUrl}${path}`, pick)));
    if (facts.every((fact) => fact !== undefined))
      return JSON.stringify({ nodes: nodes.map(summariseNode), hosts, facts }, null, 1);
  }
  throw new MedicError('MEDIC_CHAOS_TARGET', 'no PD member returned the complete cluster state');
}

/**
 * Script that prints firewall rules, qdiscs, network settings and files other than data and logs. Binaries are skipped
 * because they are mounted read-only.
 */
const HOST_STATE_SCRIPT = `iptables-save | grep ^-A; tc qdisc show; ip -o link | cut -d' ' -f2-5; ls -A /tmp /var/tmp /tidb-data
find /etc /tidb-deploy -xdev -type f ! -path '*/log/*' ! -path '*/bin/*-server' -print0 | sort -z | xargs -0 sha256sum | sha256sum`;

const summariseNode = ({ name, state, stoppedByRequest }: Awaited<ReturnType<Lab['ps']>>[number]) => ({
  name,
  state,
  stoppedByRequest,
});

type FieldSelector = (answer: never) => unknown;

interface Stores {
  readonly stores: readonly {
    readonly store: {
      readonly id: number;
      readonly address: string;
      readonly state_name: string;
      readonly labels?: unknown;
    };
    readonly status: { readonly leader_weight: number; readonly region_weight: number };
  }[];
}

interface Regions {
  readonly regions: readonly {
    readonly id: number;
    readonly start_key: string;
    readonly end_key: string;
    readonly peers: readonly { readonly role_name?: string }[];
  }[];
}

const sortByJson = <T>(list: readonly T[]): T[] =>
  [...list].sort((a, b) => JSON.stringify(a).localeCompare(JSON.stringify(b)));

const SELECTORS_BY_PATH: Readonly<Record<string, FieldSelector>> = {
  '/pd/api/v1/members': ({ members }: { members: readonly { name: string }[] }) =>
    members.map(({ name }) => name).sort(),
  '/pd/api/v1/stores': ({ stores }: Stores) =>
    sortByJson(
      stores.map(({ store, status }) => ({
        id: store.id,
        address: store.address,
        state: store.state_name,
        labels: store.labels ?? [],
        weights: [status.leader_weight, status.region_weight],
      })),
    ),
  '/pd/api/v1/regions': ({ regions }: Regions) =>
    sortByJson(
      regions.map(({ id, start_key, end_key, peers }) => ({
        id,
        start_key,
        end_key,
        roles: peers.map(({ role_name }) => role_name ?? 'Voter').sort(),
      })),
    ),
  '/pd/api/v1/schedulers?status=paused': (names: readonly string[] | null) => [...(names ?? [])].sort(),
  '/pd/api/v1/schedulers': (names: readonly string[]) => [...names].sort(),
  '/pd/api/v1/config/schedule': (config: unknown) => config,
  '/pd/api/v1/config/replicate': (config: unknown) => config,
};

async function fetchFields(url: string, pick: FieldSelector): Promise<unknown> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
    return response.ok ? pick((await response.json()) as never) : undefined;
  } catch {
    return undefined;
  }
}
