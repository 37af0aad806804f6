import { loadPolicy } from '../../../src/config/policy.js';
import type { Finding } from '../../../src/domain/finding.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import type { HostSettings } from '../../../src/host/settings.js';
import { groupBy } from '../../../src/util/group-by.js';
import { getMachineAddress } from '../../config/hosts.js';
import { planImplicitSubjects } from '../../config/implicit-subjects.js';
import type { MedicConfig } from '../../config/medic.js';
import { assessRepairRights, type RepairFacts, type RepairRights } from '../../config/repair-rights.js';
import type { FleetSubject } from '../../config/subject.js';
import type { AccessFinding } from './access.js';
import { getUsableAuthority } from './approvals.js';

/** A host has tickets of its own only if alerts can arrive. */
export const listAlertHosts = (config: MedicConfig) =>
  config.pollsAlerts || config.intake
    ? [...planImplicitSubjects(config).byName.values()].flatMap(({ name, host }) => (host ? { name, host } : []))
    : [];

/** Assesses each service and host. What sudo allows comes from the `findings` that tested it. */
export async function listRepairRights(
  config: MedicConfig,
  findings: readonly (Finding | AccessFinding)[],
): Promise<RepairRights[]> {
  const authority = getUsableAuthority(config);
  const grants = groupBy(
    findings.flatMap((finding) => ('grant' in finding ? finding.grant : [])),
    ({ host }) => identifyLogin(host),
  );
  // Below `repair`, each service has its own sudo rules.
  const addSudo = (host: HostSettings, subject?: string) => {
    const tested = grants.get(identifyLogin(host))?.find((one) => host.access === 'repair' || one.subject === subject);
    return { ...host, sudoState: tested?.state ?? ('untested' as const) };
  };
  const services = await Promise.all(
    config.subjects.map(
      async (subject): Promise<RepairFacts> => ({
        name: subject.name,
        environment: subject.environment,
        autonomy: subject.autonomy,
        policy: await readPolicy(subject),
        hosts: subject.kubernetes ? [] : subject.hosts.map((host) => addSudo(host, subject.name)),
        api: findApi(subject),
        hasUnknownData: hasUnknownData(subject),
        authority,
      }),
    ),
  );
  const hosts = listAlertHosts(config).map(
    ({ name, host }): RepairFacts => ({
      name,
      environment: host.environment,
      autonomy: host.autonomy ?? 'observe',
      hosts: [addSudo(host, name)],
      hasUnknownData: false,
      authority,
    }),
  );
  return [...services, ...hosts].map(assessRepairRights);
}

const identifyLogin = (host: HostSettings): string =>
  [getMachineAddress(host), host.ssh?.jump, host.ssh?.user, host.access].join(' ');

async function readPolicy({ policy: file }: FleetSubject): Promise<RepairFacts['policy']> {
  if (file === undefined) return undefined;
  return loadPolicy(file).then(
    ({ policy }) => ({ autonomy: policy.autonomy, preApprovals: policy.preApproved.length }),
    () => 'unreadable',
  );
}

function findApi({ kubernetes, type }: FleetSubject): RepairFacts['api'] {
  if (kubernetes) return 'kubernetes';
  return type === 'service' ? undefined : 'own';
}

type NodeData = { readonly dataDirs?: readonly string[] };

/** The other types of service find their data by themselves. */
const hasUnknownData = ({ type, dataDirs, nodes = [{}] }: FleetSubject & NodeData & { nodes?: NodeData[] }): boolean =>
  type === 'service' && nodes.some((node) => (node.dataDirs ?? dataDirs) === undefined);

const MAX_NAMED = 8;

/** Gives one row to all that have the same answer. */
const summariseRights = (all: readonly RepairRights[]) =>
  [...groupBy(all, (rights) => `${rights.answer} ${describeRights(rights)}`).values()].flatMap((same) => {
    const names = same.slice(0, MAX_NAMED).map(({ name }) => name);
    const more = same.length > names.length ? ` and ${same.length - names.length} more` : '';
    return same
      .slice(0, 1)
      .map((one) => ({ names: names.join(', ') + more, answer: one.answer, details: describeRights(one) }));
  });

export function describeRights({ answer, preApprovals, gaps, untested }: RepairRights): string {
  const unasked = preApprovals > 0 ? `, apart from ${formatCountWithNoun(preApprovals, 'pre-approval')}` : '';
  return [
    ...(answer === 'no' ? [] : [`Repairs run after approval${unasked}`]),
    ...gaps.map(({ message }) => message),
    ...(untested.length > 0 ? [`Not tested: ${untested.join(', ')}`] : []),
  ]
    .map((sentence) => `${sentence}.`)
    .join(' ');
}

/** A limit may be deliberate, so it is not a problem. The other findings report those that cannot be. */
export const repairFindings = async (config: MedicConfig, findings: readonly Finding[]): Promise<Finding[]> =>
  summariseRights(await listRepairRights(config, findings)).map(({ names, answer, details }) => ({
    check: 'repairs',
    isProminent: true,
    state: answer === 'no' ? 'absent' : 'ok',
    seen: `${names}: ${answer}. ${details}`,
  }));
