import { join } from 'node:path';
import type { ProfileName } from '../../src/domain/profile.js';
import { packageRoot } from '../../src/util/package-root.js';
import { buildNodeArguments, V8_FLAGS } from '../labd/node-arguments.js';
import type { LabShape, NodePlan } from '../labd/topology.js';
import type { MachinePlan } from './machine.js';

/** Specification of a lab cluster in which each node runs on its own lab machine (a systemd-nspawn container). */
export interface MachineClusterSpec {
  readonly profile: ProfileName;
  /**
   * The cluster's size. If `realVolumeMib` is set, each store that runs a real TiKV binary keeps its data on a tmpfs of
   * that size instead of on this machine's disk.
   */
  readonly shape: LabShape & { readonly realVolumeMib?: number };
  /**
   * Request rate of the cluster's clients.
   *
   * @default 100
   */
  readonly requestsPerSecond?: number;
  /** Absolute path of a real PD binary. If omitted, the simulator is used. */
  readonly pdServer?: string;
  /** Absolute path of a real TiKV binary. If omitted, the simulator is used. */
  readonly tikvServer?: string;
}

/** A node's unit and paths, following TiUP's layout. */
export interface Deployment {
  /** The systemd unit name, such as `tikv-20160`. */
  readonly unit: string;
  /** The deployment directory, such as `/tidb-deploy/tikv-20160`. */
  readonly folder: string;
  /** Path of the log file, such as `/tidb-deploy/tikv-20160/log/tikv.log`. */
  readonly logFile: string;
  /** File of extra command-line options, one per line. It is read at each start. */
  readonly optionsFile: string;
}

const PORTS = { pd: 2379, store: 20_160, status: 20_180 } as const;

export function getDeployment({ role }: Pick<NodePlan, 'role'>): Deployment {
  const kind = getComponentName(role);
  const unit = `${kind}-${PORTS[role]}`;
  const folder = `/tidb-deploy/${unit}`;
  return { unit, folder, logFile: `${folder}/log/${kind}.log`, optionsFile: `${folder}/conf/options` };
}

const getComponentName = (role: NodePlan['role']): 'pd' | 'tikv' => (role === 'pd' ? 'pd' : 'tikv');

/** Assigns each cluster node a name and an IP address that starts with `prefix`. Its machine gets the same name. */
export function planCluster({ prefix, shape }: { readonly prefix: string; readonly shape: LabShape }): NodePlan[] {
  const planNode = (role: NodePlan['role'], index: number) => ({
    name: `${getComponentName(role)}-${index}`,
    role,
    host: `${prefix}.${(role === 'pd' ? 11 : 21) + index}`,
    dataDir: `/tidb-data/${getDeployment({ role }).unit}`,
  });
  const pds = Array.from({ length: shape.pds }, (_, index) => planNode('pd', index));
  const stores = Array.from({ length: shape.stores }, (_, index) => planNode('store', index));
  return [
    ...pds.map(({ host, ...node }) => ({
      ...node,
      address: `${host}:${PORTS.pd}`,
      clientUrl: `http://${host}:${PORTS.pd}`,
      peerUrl: `http://${host}:${PORTS.pd + 1}`,
    })),
    ...stores.map(({ host, ...node }) => ({
      ...node,
      address: `${host}:${PORTS.store}`,
      statusAddress: `${host}:${PORTS.status}`,
    })),
  ];
}

/** Returns the specification of a machine for each cluster node, plus a machine for the cluster's clients. */
export const planMachines = (
  nodes: readonly NodePlan[],
  prefix: string,
  clusterOptions: MachineClusterSpec,
): readonly MachinePlan[] => [
  ...nodes.map((node) => ({
    name: node.name,
    address: node.address.slice(0, node.address.lastIndexOf(':')),
    ...planNodeDeployment(node, nodes, clusterOptions),
  })),
  planClientsMachine(nodes, prefix, clusterOptions),
];

/** Returns the URL at which the cluster's clients report their results. */
export const getClientsUrl = (prefix: string): string => `http://${prefix}.10:${CLIENTS_PORT}`;
const CLIENTS_PORT = 9180;

function planClientsMachine(
  nodes: readonly NodePlan[],
  prefix: string,
  { requestsPerSecond = 100 }: MachineClusterSpec,
): MachinePlan {
  const node = '/usr/local/bin/node';
  const pd = nodes.flatMap(({ clientUrl }) => clientUrl ?? []).join();
  const options = ['--pd', pd, '--listen', `0.0.0.0:${CLIENTS_PORT}`, '--rate', String(requestsPerSecond)];
  const commandArgs = [node, ...V8_FLAGS, `${MEDIC_INSTALL_DIR}/dist/lab/clients/main.js`, ...options];
  return {
    name: 'client',
    address: `${prefix}.10`,
    mounts: [{ source: process.execPath, target: node }, ...listSimulatorMounts()],
    files: [
      {
        path: '/etc/systemd/system/clients.service',
        text: renderSystemdUnit({ what: 'clients', start: commandArgs.join(' ') }),
      },
      { path: '/etc/systemd/system/multi-user.target.wants/clients.service', linkTo: '../clients.service' },
    ],
  };
}

/** Location of the simulator inside a machine. */
const MEDIC_INSTALL_DIR = '/opt/medic';

/**
 * Data volume of a simulated store. It is small, so that it can be filled quickly without affecting the computer that
 * hosts the lab.
 */
const VOLUME = { target: '/tidb-data', mib: 256 } as const;

function planNodeDeployment(
  node: NodePlan,
  nodes: readonly NodePlan[],
  clusterOptions: MachineClusterSpec,
): Pick<MachinePlan, 'mounts' | 'volume' | 'files'> {
  const { unit, folder, optionsFile } = getDeployment(node);
  const kind = getComponentName(node.role);
  const real = node.role === 'pd' ? clusterOptions.pdServer : clusterOptions.tikvServer;
  const program = `${folder}/bin/${kind}-server`;
  const commandArgs =
    real === undefined ? buildSimulatorArgs(node, nodes, clusterOptions) : buildRealServerArgs(node, nodes);
  const mib = real === undefined ? VOLUME.mib : clusterOptions.shape.realVolumeMib;
  return {
    ...(mib && node.role === 'store' ? { volume: { ...VOLUME, mib } } : {}),
    mounts:
      real === undefined
        ? [{ source: process.execPath, target: program }, ...listSimulatorMounts()]
        : [{ source: real, target: program }],
    files: [
      {
        path: `${folder}/scripts/run_${kind}.sh`,
        text: renderStartScript({ kind, folder, words: commandArgs }),
        mode: 0o755,
      },
      { path: `${folder}/conf/${kind}.toml`, text: CONFIGURATION[kind] },
      { path: optionsFile, text: '' },
      { path: `/etc/tmpfiles.d/${unit}.conf`, text: renderDirectoryConfig(node) },
      {
        path: `/etc/systemd/system/${unit}.service`,
        text: renderSystemdUnit({
          what: kind,
          start: `/bin/bash -c '${folder}/scripts/run_${kind}.sh'`,
          profile: clusterOptions.profile,
        }),
      },
      { path: `/etc/systemd/system/multi-user.target.wants/${unit}.service`, linkTo: `../${unit}.service` },
    ],
  };
}

/** Returns the mounts that make the simulator's code and dependencies available inside a machine. */
const listSimulatorMounts = (): NonNullable<MachinePlan['mounts']> =>
  ['dist', 'lab', 'node_modules', 'package.json'].map((part) => ({
    source: join(packageRoot(), part),
    target: `${MEDIC_INSTALL_DIR}/${part}`,
  }));

/**
 * Returns the simulator's arguments. The Node.js binary is mounted under the real server's name, so that `ps` shows the
 * same process name as on a real TiKV host.
 */
const buildSimulatorArgs = (
  node: NodePlan,
  nodes: readonly NodePlan[],
  { profile, shape }: MachineClusterSpec,
): string[] => [
  ...buildNodeArguments({
    node,
    nodes,
    profile,
    shape,
    scripts: { pd: `${MEDIC_INSTALL_DIR}/dist/lab/pd/main.js`, store: `${MEDIC_INSTALL_DIR}/dist/lab/store/main.js` },
  }),
  ...(node.role === 'store' ? ['--own-volume'] : []),
];

function buildRealServerArgs(node: NodePlan, nodes: readonly NodePlan[]): string[] {
  const { folder, logFile } = getDeployment(node);
  const everywhere = (address = '') => `0.0.0.0:${address.slice(address.lastIndexOf(':') + 1)}`;
  const common = [`--data-dir=${node.dataDir}`, `--log-file=${logFile}`];
  if (node.role === 'pd')
    return [
      `--name=${node.name}`,
      `--client-urls=http://${everywhere(node.clientUrl)}`,
      `--advertise-client-urls=${node.clientUrl}`,
      `--peer-urls=http://${everywhere(node.peerUrl)}`,
      `--advertise-peer-urls=${node.peerUrl}`,
      `--initial-cluster=${nodes.flatMap(({ name, peerUrl }) => (peerUrl ? [`${name}=${peerUrl}`] : [])).join()}`,
      `--config=${folder}/conf/pd.toml`,
      ...common,
    ];
  return [
    `--addr=${everywhere(node.address)}`,
    `--advertise-addr=${node.address}`,
    `--status-addr=${everywhere(node.statusAddress)}`,
    `--advertise-status-addr=${node.statusAddress}`,
    `--pd=${nodes.flatMap(({ clientUrl }) => (clientUrl ? [new URL(clientUrl).host] : [])).join()}`,
    `--config=${folder}/conf/tikv.toml`,
    ...common,
  ];
}

/**
 * Configuration files for PD and TiKV. A lab machine's open-file limit is lower than TiKV expects, so TiKV exits at
 * start-up unless configured for fewer files.
 */
const CONFIGURATION = {
  pd: '',
  tikv: '[rocksdb]\nmax-open-files = 4096\n[raftdb]\nmax-open-files = 4096\n[storage]\nreserve-space = "0"\n',
} as const;

/**
 * Returns a node's start script. The simulator exits when stdin closes, so the script connects stdin to an unused pipe
 * that stays open. Standard output goes to the node's log file.
 */
const renderStartScript = ({
  kind,
  folder,
  words,
}: {
  kind: string;
  folder: string;
  words: readonly string[];
}): string =>
  `#!/bin/bash
cd ${folder} || exit 1
mapfile -t options < conf/options
exec bin/${kind}-server ${words.join(' ')} "\${options[@]}" 0<> run/input >> log/${kind}.log 2>> log/${kind}_stderr.log
`;

const renderDirectoryConfig = (node: NodePlan): string => {
  const { folder } = getDeployment(node);
  const owned = ['/tidb-deploy', folder, ...['conf', 'log', 'run', 'scripts'].map((part) => `${folder}/${part}`)];
  const folders = [...owned, '/tidb-data', node.dataDir].map((path) => `d ${path} 0755 tidb tidb -`);
  return [...folders, `p ${folder}/run/input 0600 tidb tidb -`, ''].join('\n');
};

/** Seconds before systemd restarts a node. The `real` profile uses TiUP's value, and `fast` is five times quicker. */
const RESTART_DELAY_S = { real: 15, fast: 3 } as const;

/**
 * Nice value of the nodes' processes. Lab machines share CPUs, unlike real hosts, so nodes take priority over SSH
 * logins and over other machines that are booting.
 */
const NICE = -10;

interface Unit {
  readonly what: string;
  readonly start: string;
  /** Timing profile that sets the restart delay. If omitted, real cluster timings apply. */
  readonly profile?: ProfileName;
}

const renderSystemdUnit = ({ what, start, profile = 'real' }: Unit): string =>
  `[Unit]
Description=${what} of a Medic lab
Wants=network-online.target
After=network-online.target

[Service]
User=tidb
Nice=${NICE}
ExecStart=${start}
Restart=always
RestartSec=${RESTART_DELAY_S[profile]}s

[Install]
WantedBy=multi-user.target
`;
