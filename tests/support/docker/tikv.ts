import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { buildNodeArguments, V8_FLAGS } from '../../../lab/labd/node-arguments.js';
import type { NodePlan } from '../../../lab/labd/topology.js';
import { packageRoot } from '../../../src/util/package-root.js';
import type { Layer } from '../images/image.js';
import type { DockerEngine } from './engine.js';

const { MEDIC_TEST_PD_SERVER: pdServer, MEDIC_TEST_TIKV_SERVER: tikvServer } = process.env;

/** Whether the containers run real PD and TiKV. Otherwise they run the lab's simulator. */
export const IS_REAL_TIKV = pdServer !== undefined && tikvServer !== undefined;

export const PD_NAMES = ['pd0', 'pd1', 'pd2'];
export const STORE_NAMES = ['tikv0', 'tikv1', 'tikv2', 'tikv3'];
export const MEMORY_BYTES = IS_REAL_TIKV ? 2 ** 31 : 2 ** 29;

const IMAGE = 'localhost/cluster:1';
const SIMULATOR = '/opt/medic';

/** A valid configuration file of a store, and a line that makes the store exit at start-up. */
export const STORE_CONFIG = IS_REAL_TIKV
  ? {
      good: '[rocksdb]\nmax-open-files = 4096\n[raftdb]\nmax-open-files = 4096\n[storage]\nreserve-space = "0"\n[storage.block-cache]\ncapacity = "16MB"\n',
      badLine: 'shared = 4 GB\n',
    }
  : { good: 'region-mib = 0\n', badLine: 'regoin-size = 4\n' };

/**
 * Script that starts the simulator. A simulated store cannot read a configuration file, so the script converts the
 * settings in the `--config` file to command-line options.
 */
const LAUNCHER = `import { readFileSync } from 'node:fs';
const file = process.argv[2].startsWith('--config=') && process.argv.splice(2, 1)[0].replace('--config=', '');
for (const [, name, value] of (file ? readFileSync(file, 'utf8') : '').matchAll(/^(\\S+) = (.*)$/gm))
  process.argv.push('--' + name + '=' + value);
await import(process.env.SIMULATOR);
`;

/**
 * Script that raises the CPU weights of the containers and of the sandbox in which Docker runs, so that the simulator
 * keeps up with its short timers on a busy machine. By default, all containers together have the same weight as one
 * process, such as Medic. The script changes only the sandbox's cgroups.
 */
const RAISE_CPU_SHARE = `cd /sys/fs/cgroup
if cd cpu; then mkdir -p docker; echo 4096 > cpu.shares; echo 65536 > docker/cpu.shares
else mkdir -p docker; echo 400 > cpu.weight; echo 6400 > docker/cpu.weight; fi`;

const NODES: readonly NodePlan[] = [
  ...PD_NAMES.map((name) => ({
    name,
    role: 'pd' as const,
    dataDir: '/data/pd',
    address: `${name}:2379`,
    clientUrl: `http://${name}:2379`,
    peerUrl: `http://${name}:2380`,
  })),
  ...STORE_NAMES.map((name) => ({
    name,
    role: 'store' as const,
    dataDir: '/data/tikv',
    address: `${name}:20160`,
    statusAddress: `${name}:20180`,
  })),
];

/**
 * Starts the Compose project `shop` in `folder`, and returns the path of its file. The nodes advertise their service
 * names and publish no ports. Their image has no shell or tools. Each store reads `folder/NAME.toml`.
 */
export async function startTikvProject(engine: DockerEngine, folder: string): Promise<string> {
  await engine.loadImage({ name: IMAGE, layers: [buildProgramLayer()] });
  await engine.host.run('sh', ['-c', RAISE_CPU_SHARE], { reject: false });
  mkdirSync(folder, { recursive: true });
  for (const name of STORE_NAMES) writeFileSync(join(folder, `${name}.toml`), STORE_CONFIG.good);
  const services = Object.fromEntries(NODES.map((node) => [node.name, describeService(node)]));
  const volumes = Object.fromEntries(NODES.map(({ name }) => [name, {}]));
  const file = join(folder, 'compose.yaml');
  writeFileSync(file, stringify({ name: 'shop', services: { ...services, clients: describeClients() }, volumes }));
  await engine.compose('--file', file, 'up', '--detach', '--pull', 'never');
  return file;
}

/**
 * Builds the layer with the server binaries. For the simulator, `pd-server` and `tikv-server` are links to Node.js, so
 * that `ps` shows the same names as for a real cluster.
 */
const buildProgramLayer = (): Layer => ({
  programs: { '/node': process.execPath, ...(IS_REAL_TIKV && { '/pd-server': pdServer, '/tikv-server': tikvServer }) },
  copies: { [`${SIMULATOR}/package.json`]: join(packageRoot(), 'package.json') },
  folders: ['/tmp'],
  ...(!IS_REAL_TIKV && {
    links: { '/pd-server': 'node', '/tikv-server': 'node' },
    files: { '/start.mjs': LAUNCHER },
  }),
});

const SIMULATOR_MOUNTS = ['dist', 'lab', 'node_modules'].map(
  (part) => `${join(packageRoot(), part)}:${SIMULATOR}/${part}:ro`,
);

const describeService = (node: NodePlan) => ({
  image: IMAGE,
  command: [node.role === 'pd' ? '/pd-server' : '/tikv-server', ...listArguments(node)],
  // The simulator exits when its standard input closes.
  stdin_open: true,
  environment: { SIMULATOR: `${SIMULATOR}/dist/lab/${node.role}/main.js` },
  mem_limit: MEMORY_BYTES,
  volumes: [
    `${node.name}:/data`,
    ...(node.role === 'store' ? [`./${node.name}.toml:/tikv.toml:ro`] : []),
    ...(IS_REAL_TIKV ? [] : SIMULATOR_MOUNTS),
  ],
});

function listArguments(node: NodePlan): readonly string[] {
  const config = '--config=/tikv.toml';
  if (!IS_REAL_TIKV) {
    const scripts = { pd: '/start.mjs', store: '/start.mjs' };
    const shape = { regions: 24, regionMib: 0 };
    const words = buildNodeArguments({ node, nodes: NODES, scripts, profile: 'fast', shape });
    return words.flatMap((word) => (word === scripts.store && node.role === 'store' ? [word, config] : [word]));
  }
  return node.role === 'pd'
    ? [
        `--name=${node.name}`,
        '--client-urls=http://0.0.0.0:2379',
        '--peer-urls=http://0.0.0.0:2380',
        `--advertise-client-urls=${node.clientUrl}`,
        `--advertise-peer-urls=${node.peerUrl}`,
        `--initial-cluster=${PD_NAMES.map((name) => `${name}=http://${name}:2380`).join()}`,
        `--data-dir=${node.dataDir}`,
      ]
    : [
        '--addr=0.0.0.0:20160',
        '--status-addr=0.0.0.0:20180',
        `--advertise-addr=${node.address}`,
        `--advertise-status-addr=${node.statusAddress}`,
        `--pd=${PD_NAMES.map((name) => `${name}:2379`).join()}`,
        `--data-dir=${node.dataDir}`,
        config,
      ];
}

/** The lab's load generator, which reports each store's latency and errors on port 9180. */
const describeClients = () => ({
  image: IMAGE,
  command: [
    ...['/node', ...V8_FLAGS, `${SIMULATOR}/dist/lab/clients/main.js`, '--listen', '0.0.0.0:9180', '--rate', '24'],
    ...['--pd', PD_NAMES.map((name) => `http://${name}:2379`).join()],
  ],
  expose: [9180],
  // The load generator starts last, so that the cluster's nodes get consecutive IP addresses.
  depends_on: NODES.map(({ name }) => name),
  volumes: SIMULATOR_MOUNTS,
});
