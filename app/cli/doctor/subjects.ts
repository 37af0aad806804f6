import type { Finding } from '../../../src/domain/finding.js';
import { getSubjectType } from '../../../subjects/registry.js';
import { openHosts } from '../../config/hosts.js';
import type { FleetSubject } from '../../config/subject.js';
import { getConnectionDeps } from '../discovery-options.js';
import { coverageFinding } from './coverage.js';
import { hostFindings } from './hosts.js';
import { type CheckScope, checkSecret } from './secrets.js';
import { sourceFindings } from './source.js';
import { toolFindings } from './tools.js';

/** Checks each service and its hosts. Offline mode checks only the credentials. */
export async function subjectFindings(
  subjects: readonly FleetSubject[],
  reach: CheckScope,
  configFile: string | null = null,
): Promise<Finding[]> {
  const each = await Promise.all(
    subjects.map(async (subject) => [
      ...(reach === 'files' ? [await credentialsFinding(subject)] : await checkSubject(subject, configFile)),
      ...(await sourceFindings(subject, reach)),
      ...(reach === 'files' ? [] : await toolFindings(subject)),
    ]),
  );
  return each.flat();
}

/**
 * Reports that no service is configured, so `medic up` will monitor only a practice cluster. The user may not expect
 * this, because it also happens when medic.yaml is not found.
 */
export const noSubjectFinding = (path: string | null): Finding => ({
  check: 'subjects',
  state: 'absent',
  seen: `${path ?? 'no medic.yaml found, so the configuration'} defines no cluster: \`medic up\` will start a practice cluster. To add yours, run \`./medic init\``,
});

const credentialsFinding = (subject: FleetSubject): Promise<Finding> =>
  checkSecret(`${subject.name} access`, 'files', async () => {
    await (await getSubjectType(subject.type).onboarding?.())?.checkCredentials(subject, getConnectionDeps());
    return 'certificates and tokens are readable';
  });

async function podFindings({ name, autonomy, kubernetes }: FleetSubject): Promise<readonly Finding[]> {
  if (!kubernetes) return [];
  const { examineKubernetes } = await import('../../../subjects/shared/pods/doctor.js');
  return examineKubernetes({ name, autonomy, kubernetes }, process.env);
}

async function checkSubject(subject: FleetSubject, configFile: string | null): Promise<readonly Finding[]> {
  const { env } = process;
  const onboarding = await getSubjectType(subject.type).onboarding?.();
  const hosts = onboarding?.listHosts?.(subject) ?? subject.hosts;
  const opened = openHosts(hosts, env);
  const [service, ofPods, ofHosts, ofNodes = []] = await Promise.all([
    onboarding?.diagnose(subject, getConnectionDeps()) ?? [],
    podFindings(subject),
    hostFindings({ name: subject.name, hosts }, { path: env.PATH || '/usr/bin:/bin', env }),
    onboarding?.examineHosts?.(subject, opened),
  ]);
  // If the service cannot be read, the findings above already say so. Trying to read it again would only wait for the
  // same timeouts.
  const isReadable = !onboarding || service.some(({ state }) => state === 'ok');
  return [
    ...service,
    ...ofPods,
    ...(isReadable ? [await coverageFinding(subject, configFile)] : []),
    ...ofHosts,
    ...ofNodes,
  ];
}
