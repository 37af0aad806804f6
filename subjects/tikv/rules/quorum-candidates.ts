import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause, Facts, RepairPlan } from '../../../src/subject/candidate.js';
import { getProcessCondition, isFailingToStart } from '../../shared/processes/condition.js';
import { describeProcessStatus, type ProcessStatus } from '../../shared/processes/status.js';
import { open, refuted, supported } from '../../shared/verdicts/assessment.js';
import { getProcessCommands } from '../processes.js';
import { buildEtcdHealthQuery } from '../services.js';
import { findPdMember } from '../state/lookup.js';
import { describePdMember, getPdMajority, listMembersInQuorum } from '../state/pd-quorum.js';
import type { TikvState } from '../state.js';
import { buildMemberStoppedCandidate } from './pd-candidates.js';
import { buildRestoreQuorumRepair } from './repairs.js';
import { getHostReport, getNodeFacts } from './responses.js';

type TikvCandidate = CandidateCause<TikvState>;

/**
 * Candidate causes for a PD that has lost its quorum. Such a PD has stale data and accepts no changes. Its members
 * either failed or were stopped on purpose, and the process status on their hosts tells these two cases apart.
 */
export const listQuorumCandidates = (state: TikvState): readonly TikvCandidate[] => [
  buildQuorumLostCandidate(state),
  ...listRecoverableMembers(state).map((member) => buildMemberStoppedCandidate(member, state)),
];

export function buildQuorumLostCandidate(state: TikvState): TikvCandidate {
  const members = state.health.pd.map(({ name }) => name);
  const repair = planQuorumRepair(state);
  return {
    cause: { class: 'pd-quorum-lost', target: 'pd' },
    claim: 'a majority of PD members are down',
    queries: [
      ...members.map((name) => getProcessCommands(state, name).status),
      ...members.map((name) =>
        getMemberProcessStatus(state, name)?.state === 'exited'
          ? getProcessCommands(state, name).log
          : buildEtcdHealthQuery(name),
      ),
    ],
    assess: (facts) => assessQuorum(facts, members),
    ...(repair ? { repair } : {}),
  };
}

function assessQuorum(facts: Facts<TikvState>, members: readonly Target[]): Assessment {
  const { voters, need } = getPdMajority(facts.state);
  const inQuorum = listMembersInQuorum(facts.state).length;
  const seen = facts.state.health.pd.map(describePdMember).join(', ');
  if (inQuorum >= need)
    return refuted(`${inQuorum} of ${voters.length} PD members report a quorum`, { against: [facts.stateId] });
  const hosts = members.map((member) => ({ member, host: getHostReport(facts, member) }));
  const gone = hosts.filter(({ host }) => host.value && host.value.state !== 'running');
  const citedEvidence = { for: [facts.stateId, ...gone.map(({ host }) => host.id)] };
  const lostMembersText = gone.map(({ member, host }) => describeLostMember(facts, member, host.value)).join(', ');
  if (voters.length - gone.length < need) return supported(0.95, `${lostMembersText}; ${seen}`, citedEvidence);
  if (hosts.some(({ host }) => !host.value))
    return open(0.5, `not all PD hosts have been queried; ${seen}`, citedEvidence);
  return open(
    0.5,
    `${voters.length - gone.length} PD processes are running, but they have no quorum (${seen})`,
    citedEvidence,
  );
}

function describeLostMember(facts: Facts<TikvState>, member: Target, processStatus: ProcessStatus | null): string {
  const { condition, quoteExit } = getNodeFacts(facts, member);
  if (condition && isFailingToStart(condition)) return `${member} ${condition.description} (${quoteExit().text})`;
  return `${member} ${processStatus ? describeProcessStatus(processStatus) : ''}`;
}

/**
 * Plans to restore every member that crashed or is frozen. Returns `null` if that would not restore quorum, in which
 * case an operator has to bring back other members.
 */
function planQuorumRepair(state: TikvState): RepairPlan | null {
  const back = listRecoverableMembers(state);
  const running = state.health.pd.filter(({ witness }) => witness.known && witness.value.state === 'running');
  if (back.length === 0 || running.length + back.length < getPdMajority(state).need) return null;
  return buildRestoreQuorumRepair(
    back.map((member) => ({ member, isFrozen: getMemberProcessStatus(state, member)?.state === 'paused' })),
  );
}

/**
 * Returns the PD members that Medic may be able to restore by starting or resuming them. Members that were stopped on
 * purpose are excluded.
 */
function listRecoverableMembers(state: TikvState): readonly Target[] {
  return state.health.pd.map(({ name }) => name).filter((name) => isRecoverable(getMemberProcessStatus(state, name)));
}

const isRecoverable = (processStatus: ProcessStatus | null): boolean =>
  processStatus !== null && ['frozen', 'dead', 'restarting'].includes(getProcessCondition(processStatus).kind);

function getMemberProcessStatus(state: TikvState, member: Target): ProcessStatus | null {
  const processStatus = findPdMember(state, member)?.witness;
  return processStatus?.known ? processStatus.value : null;
}
