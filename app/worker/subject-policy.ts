import { loadPolicy } from '../../src/config/policy.js';
import { isImplicitSubject } from '../../src/domain/ids.js';
import { memoizeByObject } from '../../src/domain/memoize.js';
import type { Authority } from '../../src/policy/authority.js';
import { getEffectiveAutonomy, type PolicyFile } from '../../src/policy/policy-file.js';
import { reloadMedicConfig } from '../config/config-reloader.js';
import { type Estate, planImplicitSubjects } from '../config/implicit-subjects.js';
import { knownNames } from '../config/known-names.js';
import type { MedicConfig } from '../config/medic.js';
import { DEFAULT_ENVIRONMENT } from '../config/shared-hosts.js';
import type { FleetSubject } from '../config/subject.js';
import type { WorkerSettings } from './settings.js';

type Settings = Pick<WorkerSettings, 'policyFile' | 'configFile' | 'subjects'> & Partial<Omit<Estate, 'subjects'>>;

/**
 * Returns a cluster's current policy. A cluster that has been removed from medic.yaml is only observed.
 *
 * @throws MedicError `MEDIC_CONFIG_*` if the configuration is invalid. No policy decision is made until it is fixed.
 */
export async function loadSubjectPolicy(name: string, settings: Settings): Promise<PolicyFile> {
  if (isImplicitSubject(name)) return loadImplicitPolicy(name, settings);
  const started = settings.subjects.find((subject) => subject.name === name);
  if (!started) return (await loadPolicy(settings.policyFile, await knownNames())).policy;
  return buildPolicy(await reloadSubject(started, settings));
}

/** As for a service, lowering a host's autonomy applies at once, and raising it needs a restart. */
async function loadImplicitPolicy(name: string, settings: Settings): Promise<PolicyFile> {
  const find = (estate: Estate) => planImplicitSubjects(estate).byName.get(name);
  const started = find({ hosts: [], ...settings });
  const current =
    started?.host?.autonomy === 'ask'
      ? find(await reloadMedicConfig(settings.configFile, await knownNames()))
      : started;
  const environment = (current ?? started)?.environment ?? DEFAULT_ENVIRONMENT;
  return { version: 1, environment, autonomy: current?.host?.autonomy ?? 'observe', preApproved: [] };
}

/** Returns who may approve what. A host that is set to `observe` also keeps its tickets from repairing any service. */
export const getAuthority = memoizeByObject((config: MedicConfig): Authority => {
  const limits = [...planImplicitSubjects(config).byName.values()].flatMap(({ name, host }) =>
    host?.autonomy === 'observe' ? [[name, host.autonomy] as const] : [],
  );
  return { ...config.authority, autonomy: { ...config.authority.autonomy, ...Object.fromEntries(limits) } };
});

async function reloadSubject(
  started: FleetSubject,
  { configFile }: Pick<WorkerSettings, 'configFile'>,
): Promise<FleetSubject> {
  // If a cluster's autonomy was `observe` at start-up, it stays that way until Medic restarts. medic.yaml is not
  // reread, because with `medic server observe` the cluster comes from the command line and is not in the file.
  if (started.autonomy === 'observe') return started;
  const { subjects } = await reloadMedicConfig(configFile, await knownNames());
  return subjects.find(({ name }) => name === started.name) ?? { ...started, autonomy: 'observe' };
}

/**
 * Combines a cluster's entry in medic.yaml with its policy file. The stricter autonomy applies. The environment always
 * comes from medic.yaml, because a policy file may say `lab`, which would allow unsigned approvals.
 */
export async function buildPolicy({ environment, autonomy, policy }: FleetSubject): Promise<PolicyFile> {
  if (policy === undefined) return { version: 1, environment, autonomy, preApproved: [] };
  const { policy: file } = await loadPolicy(policy, await knownNames());
  return { ...file, environment, autonomy: getEffectiveAutonomy(file.autonomy, autonomy) };
}
