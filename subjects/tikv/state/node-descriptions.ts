import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import { getValueOrNull, type Reading } from '../../../src/domain/monitor/reading.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import { describeRunner } from '../../shared/processes/describe-runner.js';
import type { PdMember, Reachability, Store, TikvState } from '../state.js';
import { isTiFlashStore } from './engine.js';

/** The part of a node's description that comes from PD and from the node's own ports. */
export type ClusterNode = Omit<NodeDescription, 'host' | 'sudo' | 'runner'>;

/** Describes the stores and PD members whose host Medic can access and whose systemd unit or container it knows. */
export function describeTikvNodes(state: TikvState): readonly NodeDescription[] {
  const units = new Map(state.units?.map((unit) => [unit.node, unit]));
  return listClusterNodes(state).flatMap((node) => {
    const unit = units.get(node.name);
    return unit ? [{ ...node, ...describeRunner(unit) }] : [];
  });
}

export const listClusterNodes = ({ health }: TikvState): readonly ClusterNode[] => [
  ...health.stores.map(describeStore),
  ...health.pd.map(describeMember),
];

const buildGet = (api: string, node: string, path: string): HttpCall => ({
  kind: 'http',
  api,
  node,
  method: 'GET',
  path,
});
const isResponding = (reach: Reading<Reachability>): boolean => reach.known && reach.value.kind === 'answers';

/**
 * The check that validates a store's configuration. It is needed because TiKV often exits on an invalid configuration
 * before logging the reason. The check also reports unknown settings, but those do not prevent TiKV from starting.
 */
const STORE_CONFIG_CHECK: ClusterNode['configCheck'] = {
  program: 'tikv-server',
  file: /\.toml$/,
  buildArguments: ({ file, dataDir }) => ['--config-check', '--config', file, '--data-dir', dataDir],
  rejection: /^failed to validate config/,
};

function describeStore(store: Store): ClusterNode {
  const { name, reach } = store;
  const record = getValueOrNull(store.pd);
  return {
    name,
    role: isTiFlashStore(store) ? 'tiflash' : 'store',
    // Rely on PD alone if the store was not contacted. In a large cluster, a sample does not contact every store.
    isUp: record?.state === 'Up' && (!reach.known || isResponding(reach)),
    runId: record?.startedAt ?? undefined,
    addresses: record?.address ? [record.address] : [],
    configCheck: STORE_CONFIG_CHECK,
    settings: { call: buildGet('tikv-status', name, '/config') },
  };
}

/**
 * Matches the settings to ignore when PD members are compared. A member forwards the config request to the PD leader,
 * so any per-member settings in the response are the leader's. Only the cluster-wide settings also apply to the member
 * that was asked.
 */
const LEADER_SETTINGS = /^(?!(schedule|replication|replication-mode|pd-server|label-property)\.)|\.schedulers-payload/;

const describeMember = ({ name, clientUrl, reach, startedAt }: PdMember): ClusterNode => ({
  name,
  role: 'pd',
  isUp: isResponding(reach),
  runId: getValueOrNull(startedAt) ?? undefined,
  addresses: [new URL(clientUrl).host],
  settings: { call: buildGet('pd', name, '/pd/api/v1/config'), ignored: LEADER_SETTINGS },
});
