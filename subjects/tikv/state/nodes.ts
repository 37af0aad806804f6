import type { ApprovalFact } from '../../../src/domain/approval/proposal.js';
import type { Target } from '../../../src/domain/ids.js';
import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import { getAddressParameters } from '../../../src/subject/address.js';
import type { NodeDescription, SubjectNode } from '../../../src/subject/members.js';
import { describeRunner } from '../../shared/processes/describe-runner.js';
import { buildPdQuery, buildStoreCall } from '../services.js';
import type { PdMember, Store, TikvState } from '../state.js';
import { findPdMember, findStore, getProcessStatus, isTiFlashStore } from './lookup.js';
import { listMemberSettings } from './member-settings.js';
import { listRuleGroupSettings } from './rule-groups.js';
import { deployedByTiup } from './tiup.js';

/** Lists the stores and the PD members. Stores that were removed are left out. */
export function listTikvNodes({ health, units = [] }: TikvState): readonly SubjectNode[] {
  const unitsByNode = new Map(units.map((unit) => [unit.node, unit]));
  const toNode = (name: string, role: string, address?: string, id?: string): SubjectNode => {
    const unit = unitsByNode.get(name);
    const parameters: Record<string, string> = address === undefined ? {} : getAddressParameters(address);
    if (unit) Object.assign(parameters, { host: unit.host, unit: unit.name });
    if (id !== undefined) parameters.id = id;
    return { name, role, parameters };
  };
  return [
    ...health.stores.filter(isInService).map((store) => {
      const record = getValueOrNull(store.pd);
      return toNode(store.name, isTiFlashStore(store) ? 'tiflash' : 'store', record?.address, record?.id);
    }),
    ...health.pd.map(({ name, clientUrl }) => toNode(name, 'pd', new URL(clientUrl).host)),
  ];
}

const isInService = ({ pd }: Store): boolean => !pd.known || (pd.value !== null && pd.value.state !== 'Tombstone');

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

/**
 * The check that validates a store's configuration. It is needed because TiKV often exits on an invalid configuration
 * before logging the reason. The check also reports unknown settings, but those do not prevent TiKV from starting.
 */
export const STORE_CONFIG_CHECK: ClusterNode['configCheck'] = {
  program: 'tikv-server',
  file: /\.toml$/,
  buildArguments: ({ file, dataDir }) => ['--config-check', '--config', file, '--data-dir', dataDir],
  flag: '--config-check',
  acceptance: /^(config check successful|unknown configuration options)/,
  rejection: /^failed to validate config|invalid auto generated configuration file/,
};

/** PD exits with 0 whatever it finds. It prints either the error, or warnings that do not prevent a start. */
export const MEMBER_CONFIG_CHECK: ClusterNode['configCheck'] = {
  program: 'pd-server',
  file: /\.toml$/,
  flag: '--config-check',
  acceptance: /^(config check successful|Config contains undefined item|\S+ in \S+ is deprecated)/,
  rejection: /^(?!\[\d{4}\/)\S/,
};

function describeStore(store: Store): ClusterNode {
  const { name, reach } = store;
  const record = getValueOrNull(store.pd);
  return {
    name,
    role: isTiFlashStore(store) ? 'tiflash' : 'store',
    dependsOn: ['pd'],
    // Rely on PD alone if the store was not contacted. In a large cluster, a sample does not contact every store.
    isUp: record?.state === 'Up' && (!reach.known || getValueOrNull(reach)?.kind === 'answers'),
    runId: record?.startedAt ?? undefined,
    addresses: record?.address ? [record.address] : [],
    configCheck: STORE_CONFIG_CHECK,
    deployedBy: deployedByTiup(isTiFlashStore(store) ? 'tiflash' : 'tikv'),
    settings: { call: buildStoreCall(name, 'GET', '/config') },
  };
}

/**
 * Matches the settings to ignore when PD members are compared. A member forwards the config request to the PD leader,
 * so any per-member settings in the response are the leader's. Only the cluster-wide settings also apply to the member
 * that was asked.
 */
const LEADER_SETTINGS =
  /^(?!(schedule|replication|replication-mode|pd-server|label-property)\.|cluster-version$)|\.schedulers-payload/;

const describeMember = ({ name, clientUrl, reach, startedAt }: PdMember): ClusterNode => ({
  name,
  role: 'pd',
  isUp: getValueOrNull(reach)?.kind === 'answers',
  runId: getValueOrNull(startedAt) ?? undefined,
  addresses: [new URL(clientUrl).host],
  configCheck: MEMBER_CONFIG_CHECK,
  deployedBy: deployedByTiup('pd'),
  settings: {
    call: { ...buildPdQuery('/config'), node: name },
    ignored: LEADER_SETTINGS,
    more: [
      { call: { ...buildPdQuery('/config/placement-rule'), node: name }, parse: listRuleGroupSettings },
      { call: { ...buildPdQuery('/members'), node: name }, parse: listMemberSettings },
    ],
    isShared: true,
  },
});

/** If PD itself is down, the node's ID is `unknown` and the process status alone identifies the process. */
export function getIdentityFacts(state: TikvState, target: Target): readonly ApprovalFact[] {
  const store = findStore(state, target);
  const role = store ? 'store' : findPdMember(state, target) ? 'pd' : 'none';
  const id = store?.pd.known ? (store.pd.value?.id ?? 'not listed') : 'unknown';
  const status = getValueOrNull(getProcessStatus(state, target));
  return Object.entries({
    target: `${target} (${role})`,
    ...(store && { 'store id': id }),
    process: status ? `${status.state}, started ${status.startedAt}` : 'unknown',
    ...(status && { 'stopped by request': String(status.stoppedByRequest) }),
  }).map(([fact, value]) => ({ fact, value, compare: 'equal' }));
}
