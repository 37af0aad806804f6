import { sshConfigOf } from '../../../lab/machines/access.js';
import { areMachinesRunning, endMachines, launchMachines } from '../../../lab/machines/launch.js';
import { medicYamlOf } from '../../../lab/machines/medic-yaml.js';
import { namedPrograms, programWords, wishFor } from '../../../lab/machines/programs.js';
import { MedicError } from '../../../src/domain/errors.js';
import { createFleetTikv } from '../../../subjects/tikv/subject.js';
import type { MachinesType } from '../../lab-type.js';

/**
 * Health checks that every sample updates. Regions and scheduler configuration are polled rarely in a cluster that may
 * be in production.
 */
const PER_SAMPLE_CHECKS = /^(store|pd|probe|clients)-/;

/** The `lab/` cluster in TiUP's layout, with each node on its own machine. */
export const TIKV_MACHINES: MachinesType = {
  async launch({ dir, stores, shape, profile, programs, versions, requestsPerSecond, leash, tell }) {
    const wish = wishFor({
      stores,
      shape,
      profile,
      versions,
      pdServer: programs['pd-server'],
      tikvServer: programs['tikv-server'],
    });
    const lab = await launchMachines({ dir, wish: { ...wish, requestsPerSecond }, leash, tell });
    return {
      lab,
      profile: wish.profile,
      programs: programWords(wish),
      configFile: medicYamlOf(dir),
      login: `ssh -F ${sshConfigOf(dir)} ${lab.topology().stores[0]?.name}`,
    };
  },
  checkPrograms({ 'pd-server': pdServer, 'tikv-server': tikvServer, ...others }) {
    const [other] = Object.keys(others);
    if (other !== undefined)
      throw new MedicError(
        'MEDIC_USAGE',
        `the lab does not run ${other}`,
        'Specify pd-server, or both pd-server and tikv-server.',
      );
    if (pdServer || tikvServer) namedPrograms({ pdServer, tikvServer });
  },
  isRunning: areMachinesRunning,
  end: endMachines,
  knowledge() {
    const subject = createFleetTikv({ name: 'tikv', units: () => [], hosts: [], hasClients: true });
    return { ...subject, checks: subject.checks.filter(({ name }) => PER_SAMPLE_CHECKS.test(name)) };
  },
};
