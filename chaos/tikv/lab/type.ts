import { createKeyValueClient } from '../../../lab/clients/key-value-client.js';
import { connectAnyLab } from '../../../lab/connect.js';
import { stopLab } from '../../../lab/labd/down.js';
import { launchLab } from '../../../lab/labd/launch.js';
import { DEFAULT_SHAPE, type LabTopology, planNodes } from '../../../lab/labd/topology.js';
import { regionKey } from '../../../lab/store/layout.js';
import type { ClusterSpec, LabShape } from '../../../src/subject/onboarding.js';
import type { Decoys } from '../../lab.js';
import type { LabType } from '../../lab-type.js';
import { readTikvFaults, TIKV_FAULTS } from '../faults.js';
import { readPd, requestPd } from '../pd-api.js';
import { takeTikvSnapshot } from '../snapshot.js';
import { type Registers, startRegisterClients } from './registers.js';

const LOCAL_DECOYS: Decoys = {
  alike: [
    ['node_kill', 'process_pause', 'crash_loop'],
    ['pd_leader_kill', 'two_pds_down', 'pd_quorum_beyond_restart'],
    ['scheduler_paused', 'scheduling_halted', 'store_limit_strangled'],
    ['leader_concentration', 'leader_concentration_grant', 'leader_concentration_weight'],
  ],
  passing: ['transient_pause'],
};

const DECOYS: Readonly<Record<'local' | 'machines', Decoys>> = {
  local: LOCAL_DECOYS,
  machines: {
    alike: [
      ...LOCAL_DECOYS.alike,
      ['node_kill', 'process_pause', 'crash_loop', 'setting_changed', 'network_partition'],
      ['latency_high', 'packet_loss', 'bandwidth_cap', 'cpu_throttle', 'link_flap'],
      ['asymmetric_partition', 'rule_put_back'],
    ],
    passing: [...LOCAL_DECOYS.passing, 'node_restart'],
  },
};

export const TIKV_LAB: LabType = {
  program: ({ dir, profile, shape = {} }) => ({
    script: 'lab/labd/main.ts',
    args: ['--dir', dir, ...(profile ? ['--profile', profile] : []), ...shapeOptions(shape)],
  }),
  launch: ({ shape, ...options }) => launchLab({ ...options, ...shape }),
  connect: connectAnyLab,
  stop: stopLab,
  describe(dir) {
    const { pd, stores, host } = connectAnyLab(dir).topology();
    return {
      parts: [`${pd.length} PD`, `${stores.length} stores`],
      kind: 'simulated',
      endpoints: `PD ${pd.map(({ clientUrl }) => clientUrl).join(' ')}`,
      host,
    };
  },
  localPrograms: 'simulated PD and TiKV',
  ...TIKV_FAULTS,
  demoFaults: { usual: 'node_kill', unlisted: 'bad_option' },
  readFaults: readTikvFaults,
  decoys: DECOYS,
  listTargets({ targets }, shape) {
    if (targets === 'nothing') return [];
    const role = targets === 'store' ? 'store' : 'pd';
    const nodes = planNodes({ dir: '', basePort: 0, shape: { ...DEFAULT_SHAPE, ...shape } });
    return nodes.filter((node) => node.role === role).map(({ name }) => name);
  },
  snapshot: (dir) => takeTikvSnapshot(connectAnyLab(dir)),
  startClients: async (dir, demand) => startRegisterClients(createRegisters(connectAnyLab(dir).topology()), demand),
  applySettings: (dir, settings) => adoptSettings(connectAnyLab(dir).topology(), settings),
  isIdle: async (dir) => (await readPd<readonly string[]>(connectAnyLab(dir).topology(), '/operators')).length === 0,
  machines: async () => (await import('./machines.js')).TIKV_MACHINES,
};

/** Skips settings that the lab's PD does not support or that already have the same value. */
async function adoptSettings(topology: LabTopology, settings: ClusterSpec['settings']): Promise<void> {
  const config = await readPd<Record<'schedule' | 'replication', Readonly<Record<string, unknown>>>>(
    topology,
    '/config',
  );
  const own = { ...config.schedule, ...config.replication };
  for (const [name, value] of Object.entries(settings))
    if (name in own && String(own[name]) !== String(value))
      await requestPd(topology, { method: 'POST', path: '/config', body: { [name]: value } });
}

/** Builds the lab daemon's options. For example, `regionMib` becomes `--region-mib`. */
const shapeOptions = (shape: LabShape): string[] =>
  Object.entries(shape).flatMap(([name, size]) => [
    `--${name.replaceAll(/[A-Z]/g, (big) => `-${big.toLowerCase()}`)}`,
    String(size),
  ]);

function createRegisters({ pd }: LabTopology): Registers {
  const client = createKeyValueClient({ pd: pd.map(({ clientUrl }) => clientUrl), attemptMs: 500, giveUpMs: 3_000 });
  return {
    keys: (name) => Array.from({ length: DEFAULT_SHAPE.regions }, (_, region) => regionKey(region, `-trial-${name}`)),
    write: async (key, value) =>
      (await client.request({ key: Buffer.from(key), value: Buffer.from(value) })).kind === 'ok',
    async read(key) {
      const result = await client.request({ key: Buffer.from(key) });
      if (result.kind === 'ok') return result.value?.toString() ?? null;
      throw new Error(
        `${key} could not be read: ${result.kind === 'failed' ? result.why : 'its leader kept changing'}`,
      );
    },
    close: client.close,
  };
}
