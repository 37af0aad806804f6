import type { HostSettings } from '../../src/host/settings.js';
import { checkApprovers } from '../../src/policy/approver-coverage.js';
import type { Authority } from '../../src/policy/authority.js';
import { type Autonomy, getEffectiveAutonomy } from '../../src/policy/policy-file.js';
import { groupBy } from '../../src/util/group-by.js';

/** How much of a host's `access` its sudo was seen to allow. */
export type SudoState = 'granted' | 'partial' | 'denied' | 'untested';

export interface RepairHost extends Pick<HostSettings, 'name' | 'transport' | 'access' | 'sudo'> {
  readonly sudoState: SudoState;
}

/** Everything that decides whether Medic may repair one service, or the alerts of one host. */
export interface RepairFacts {
  readonly name: string;
  readonly environment: string;
  readonly autonomy: Autonomy;
  /** Omitted if it has no policy file. */
  readonly policy?: { readonly autonomy: Autonomy; readonly preApprovals: number } | 'unreadable';
  readonly hosts: readonly RepairHost[];
  /** What else its repairs can go through. */
  readonly api?: 'kubernetes' | 'own';
  readonly hasUnknownData: boolean;
  readonly authority: Authority;
}

interface Gap {
  readonly setting: 'autonomy' | 'policy' | 'access' | 'sudo' | 'dataDirs' | 'roles';
  /** Which repairs it prevents. */
  readonly blocks: 'all' | 'some';
  /** What is missing, and how to add it. */
  readonly message: string;
}

export interface RepairRights {
  readonly name: string;
  readonly answer: 'yes' | 'partly' | 'no';
  /** The number of repairs that run without asking. */
  readonly preApprovals: number;
  readonly gaps: readonly Gap[];
  /** What the answer assumes, because it was not observed. */
  readonly untested: readonly string[];
}

/** Answers "may Medic repair this, and if not, what is missing?". The policy still decides each step of a plan. */
export function assessRepairRights(facts: RepairFacts): RepairRights {
  const preApprovals = countPreApprovals(facts);
  const gaps = [
    ...listAutonomyGaps(facts),
    ...listHostGaps(facts),
    ...listDataGaps(facts),
    ...listApproverGaps(facts, preApprovals),
  ];
  const isBlocked = gaps.some(({ blocks }) => blocks === 'all');
  const answer = gaps.length === 0 ? 'yes' : 'partly';
  return {
    name: facts.name,
    answer: isBlocked ? 'no' : answer,
    preApprovals,
    gaps,
    untested: isBlocked ? [] : listUntested(facts),
  };
}

function countPreApprovals({ name, autonomy, policy, authority }: RepairFacts): number {
  if (typeof policy !== 'object') return 0;
  const allowed = getEffectiveAutonomy(getEffectiveAutonomy(autonomy, policy.autonomy), authority.autonomy[name]);
  return allowed === 'playbooks' ? policy.preApprovals : 0;
}

function listAutonomyGaps({ name, autonomy, policy, authority }: RepairFacts): Gap[] {
  const gaps: Gap[] = [];
  const add = (setting: Gap['setting'], message: string) => gaps.push({ setting, blocks: 'all', message });
  if (autonomy === 'observe') add('autonomy', 'Plans are only advice: set `autonomy: ask`');
  if (authority.autonomy[name] === 'observe')
    add('autonomy', 'The top-level `autonomy` limits it to `observe`: remove its line there');
  if (policy === 'unreadable') add('policy', 'Its policy file cannot be loaded: `medic doctor` says why');
  else if (policy?.autonomy === 'observe')
    add('policy', 'Its policy file has `autonomy: observe`: change that to `ask`');
  return gaps;
}

const GRANT = 'run the output of `medic access` there as root';

/** `where` names the hosts that have the limit. */
const HOST_LIMITS = {
  unreached: {
    setting: 'access',
    blocks: 'all',
    describe: (where: string) => `Medic cannot log in to ${where}: set \`transport: ssh\` and \`access\``,
  },
  read: {
    setting: 'access',
    blocks: 'all',
    describe: (where: string) => `Medic may only read ${where}: set \`access: restart\` or \`repair\`, and ${GRANT}`,
  },
  denied: {
    setting: 'sudo',
    blocks: 'all',
    describe: (where: string) => `The access level is not granted on ${where}: ${GRANT}`,
  },
  partial: {
    setting: 'sudo',
    blocks: 'some',
    describe: (where: string) => `The access level is not fully granted on ${where}: ${GRANT}`,
  },
  restart: {
    setting: 'access',
    blocks: 'some',
    describe: (where: string) => `Medic may restart on ${where}, but not change files: that needs \`access: repair\``,
  },
  login: {
    setting: 'access',
    blocks: 'some',
    describe: (where: string) => `Medic can do only what its login user may on ${where}: set \`access\` for more`,
  },
} as const;

function findHostLimit({ transport, access, sudo, sudoState }: RepairHost): keyof typeof HOST_LIMITS | null {
  if (transport === 'none') return 'unreached';
  if (access === 'read') return 'read';
  if (sudoState === 'denied' || sudoState === 'partial') return sudoState;
  if (access === 'restart') return 'restart';
  return access || sudo ? null : 'login';
}

const MAX_NAMED_HOSTS = 3;

function listHostGaps({ hosts, api }: RepairFacts): Gap[] {
  const byLimit = [...groupBy(hosts, findHostLimit)];
  const canAct = api !== undefined || byLimit.some(([limit]) => !limit || HOST_LIMITS[limit].blocks === 'some');
  return byLimit.flatMap(([limit, same]) => {
    if (!limit) return [];
    const { setting, describe } = HOST_LIMITS[limit];
    const names = same.slice(0, MAX_NAMED_HOSTS).map(({ name }) => name);
    const more = same.length > names.length ? ` and ${same.length - names.length} more` : '';
    // Without names, services that lack the same thing get the same message.
    const where = same.length === hosts.length ? 'the hosts' : `${names.join(', ')}${more}`;
    return { setting, blocks: canAct ? 'some' : 'all', message: describe(where) };
  });
}

const UNKNOWN_DATA =
  'Unless a snapshot finds its data, Medic changes only configuration files: set `dataDirs`, or `dataDirs: []` if it has none';

const listDataGaps = ({ hasUnknownData, hosts }: RepairFacts): Gap[] =>
  hasUnknownData && hosts.some(({ access, sudo }) => (access ? access === 'repair' : sudo))
    ? [{ setting: 'dataDirs', blocks: 'some', message: UNKNOWN_DATA }]
    : [];

const ADD_PERSON = 'have them run `medic auth create-identity`, and put the line that it prints under `people`';

/** Assumes that plans may run, so that everything that is missing is listed at once. */
function listApproverGaps({ name, environment, authority }: RepairFacts, preApprovals: number): Gap[] {
  const coverage = checkApprovers({ ...authority, autonomy: {} }, { subject: name, environment, autonomy: 'ask' });
  if (!coverage || coverage.kind === 'complete') return [];
  if (coverage.hasNoApprover) {
    const message = `No one can approve its plans. To add a person, ${ADD_PERSON}, with a role that covers it`;
    return [{ setting: 'roles', blocks: preApprovals > 0 ? 'some' : 'all', message }];
  }
  const message =
    coverage.kind === 'partial'
      ? `Not every kind of plan has enough approvers (${coverage.message})`
      : `Irreversible and unproven plans need a second person: ${ADD_PERSON}`;
  return [{ setting: 'roles', blocks: 'some', message }];
}

function listUntested({ hosts, api }: RepairFacts): string[] {
  const needsSudo = hosts.filter(({ transport, sudo, access }) => transport !== 'none' && sudo && access !== 'read');
  return [
    ...(needsSudo.some(({ sudoState }) => sudoState === 'untested') ? ['what sudo allows'] : []),
    ...(api === 'kubernetes' ? ["the Kubernetes account's permissions"] : []),
  ];
}
