import { connectAnyLab } from '../../../lab/connect.js';
import { getSshConfigPath } from '../../../lab/machines/access.js';
import { areMachinesRunning, launchMachines, stopMachines } from '../../../lab/machines/launch.js';
import { getMedicYamlPath } from '../../../lab/machines/medic-yaml.js';
import {
  describePrograms,
  findPrograms,
  resolveClusterSpec,
  resolveNamedPrograms,
} from '../../../lab/machines/programs.js';
import { regionKey } from '../../../lab/store/layout.js';
import { MedicError } from '../../../src/domain/errors.js';
import { createFleetTikv } from '../../../subjects/tikv/subject.js';
import type { MachinesType } from '../../lab-type.js';
import { requestPd } from '../pd-api.js';

/**
 * Matches the health checks whose data is refreshed on every poll of the cluster. Region and scheduler checks are
 * excluded, because Medic fetches their data less often to limit the load on production clusters.
 */
const PER_SAMPLE_CHECKS = /^(store|pd|probe|clients)-/;

/** Runs the TiKV lab cluster from `lab/` with each node on its own machine, laid out as TiUP would deploy it. */
export const TIKV_MACHINES: MachinesType = {
  async launch({ dir, stores, shape, profile, programs, versions, requestsPerSecond, parentLink, onProgress }) {
    const clusterOptions = resolveClusterSpec({
      stores,
      shape,
      profile,
      versions,
      pdServer: programs['pd-server'],
      tikvServer: programs['tikv-server'],
    });
    const lab = await launchMachines({ dir, spec: { ...clusterOptions, requestsPerSecond }, parentLink, onProgress });
    const { pdServer, tikvServer } = clusterOptions;
    return {
      lab,
      profile: clusterOptions.profile,
      programs: describePrograms(clusterOptions),
      binaries: { ...(pdServer && { 'pd-server': pdServer }), ...(tikvServer && { 'tikv-server': tikvServer }) },
      ...(tikvServer && { spreadData: () => spreadRegions(dir, clusterOptions.shape.regions) }),
      configFile: getMedicYamlPath(dir),
      login: `ssh -F ${getSshConfigPath(dir)} ${lab.topology().stores[0]?.name}`,
    };
  },
  checkPrograms({ 'pd-server': pdServer, 'tikv-server': tikvServer, ...others }) {
    const [other] = Object.keys(others);
    if (other !== undefined)
      throw new MedicError(
        'MEDIC_USAGE',
        `the lab does not support a program named ${other}`,
        'Specify pd-server, or both pd-server and tikv-server.',
      );
    if (pdServer || tikvServer) resolveNamedPrograms({ pdServer, tikvServer });
  },
  requireRealPrograms({ programs, versions }) {
    if (findPrograms({ pdServer: programs['pd-server'], tikvServer: programs['tikv-server'] }, versions).tikvServer)
      return;
    throw new MedicError(
      'MEDIC_USAGE',
      'this evaluation campaign requires real pd-server and tikv-server binaries, but at least one was not found',
      'Run `tiup install pd tikv`, set TIUP_HOME, or name both binaries under `programs`.',
    );
  },
  isRunning: areMachinesRunning,
  stop: stopMachines,
  getSubject() {
    const subject = createFleetTikv({ name: 'tikv', units: () => [], hosts: [], hasClients: true });
    return { ...subject, checks: subject.checks.filter(({ name }) => PER_SAMPLE_CHECKS.test(name)) };
  },
};

const SPREAD_TIMEOUT_MS = 120_000;

/**
 * Splits a healthy real cluster into regions, as in the simulator, and spreads them over all stores. A new cluster has
 * so few regions that PD does not balance their leaders. A store could then have no leaders, and a fault on it would
 * affect no client.
 */
async function spreadRegions(dir: string, regions: number): Promise<void> {
  const lab = connectAnyLab(dir);
  const post = (path: string, body: object) =>
    requestPd(lab.topology(), { method: 'POST', path, body, timeoutMs: SPREAD_TIMEOUT_MS });
  await post('/regions/split', { split_keys: Array.from({ length: regions }, (_, at) => encodeKey(regionKey(at))) });
  // Wait for the cluster to be healthy first, because PD does not scatter (redistribute) a region while one of its
  // replicas is still catching up.
  await lab.waitHealthy({ deadlineMs: SPREAD_TIMEOUT_MS, leaders: 'anywhere' });
  await post('/regions/scatter', { start_key: '', end_key: '' });
}

/** Encodes a key of under 8 bytes in TiKV's memcomparable format, as hex. The last byte gives the padding's length. */
const encodeKey = (key: string): string =>
  Buffer.from([...Buffer.from(key.padEnd(8, '\0')), 0xff - (8 - key.length)]).toString('hex');
