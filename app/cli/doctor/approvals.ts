import { LAB_TYPES } from '../../../chaos/labs.js';
import { type Finding, fix, ok } from '../../../src/domain/finding.js';
import { checkApprovers } from '../../../src/policy/approver-coverage.js';
import type { Authority } from '../../../src/policy/authority.js';
import { isListening } from '../../client/outbox.js';
import { watchesEstate } from '../../config/implicit-subjects.js';
import type { MedicConfig } from '../../config/medic.js';

/** Approvals that cover only some kinds of plan still work, and the finding says which kinds. */
const STATES = { complete: 'ok', partial: 'ok', broken: 'fix' } as const;

/** A passkey signs only on the web page. */
export const getUsableAuthority = ({ authority, web }: MedicConfig): Authority => ({
  ...authority,
  people: authority.people.map((person) => (web?.enabled === false ? { ...person, passkeys: [] } : person)),
});

export const approvalFindings = (config: MedicConfig): Finding[] => [
  ...coverageFindings(config),
  ...aloneFindings(config),
];

function aloneFindings({ authority, notify }: MedicConfig): Finding[] {
  const isAllowed = Object.values(authority.roles).some(({ alone }) => alone);
  if (!isAllowed || notify.some((target) => isListening(target, { kind: 'approved-alone' }))) return [];
  const check = 'approving alone';
  if (authority.people.length <= 1) return [ok(check, 'allowed, and `people` lists no one else to tell')];
  const seen =
    'no one is told when a person approves alone. Remove `alone` from the role, or add a Slack channel to `notify`, or a webhook that takes `approved-alone`';
  return [fix(check, seen)];
}

function coverageFindings(config: MedicConfig): Finding[] {
  const { subjects, hosts, tools } = config;
  const authority = getUsableAuthority(config);
  if (!watchesEstate({ subjects, hosts, tools })) return labFindings(authority);
  // The same roles cover every host, so one stands for them all.
  const host = hosts.find(({ autonomy }) => autonomy === 'ask');
  return [...subjects, ...(host ? [{ ...host, name: `host.${host.name}` }] : [])].flatMap(
    ({ name, environment, autonomy = 'observe' }) => {
      const coverage = checkApprovers(authority, { subject: name, environment, autonomy });
      return coverage ? [{ check: `${name} approvals`, state: STATES[coverage.kind], seen: coverage.message }] : [];
    },
  );
}

/** medic.yaml does not say which lab will run, so this fails only if approvals fail for every lab type. */
function labFindings(authority: Authority): Finding[] {
  const labs = LAB_TYPES.map(({ name }) =>
    checkApprovers(authority, { subject: name, environment: 'lab', autonomy: 'playbooks' }),
  );
  const [first] = labs;
  return first && labs.every((coverage) => coverage?.kind === 'broken') ? [fix('lab approvals', first.message)] : [];
}
