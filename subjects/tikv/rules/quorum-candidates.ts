import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause, Facts, RepairPlan } from '../../../src/subject/protocol.js';
import { describeCrashLoop } from '../../shared/processes/crash-loop.js';
import { describeProcessStatus, type ProcessStatus } from '../../shared/processes/status.js';
import { open, refuted, supported } from '../../shared/verdicts/assessment.js';
import { getProcessCommands } from '../processes.js';
import { buildEtcdHealthQuery } from '../services.js';
import { findPdMember } from '../state/lookup.js';
import { describePdMember, getPdMajority, listMembersInQuorum } from '../state/pd-quorum.js';
import type { TikvState } from '../state.js';
import { findLastLogError } from './crash-loop.js';
import { buildMemberStoppedCandidate } from './pd-candidates.js';
import { buildRestoreQuorumRepair } from './repairs.js';
import { getHostReport } from './responses.js';

type TikvCandidate = CandidateCause<TikvState>;

/**
 * Too few members are left to agree: everything that PD says is old, and nothing can be changed through it. Its only
 * rival is that somebody took the members away on purpose, which the host knows.
 */
export const listQuorumCandidates = (state: TikvState): readonly TikvCandidate[] => [
  buildQuorumLostCandidate(state),
  ...listRecoverableMembers(state).map((member) => buildMemberStoppedCandidate(member, state)),
];

export function buildQuorumLostCandidate(state: TikvState): TikvCandidate {
  const members = state.vitals.pd.map(({ name }) => name);
  const cure = planQuorumRepair(state);
  return {
    cause: { class: 'pd-quorum-lost', target: 'pd' },
    claim: 'a majority of PD is gone',
    looks: [
      ...members.map((name) => getProcessCommands(state, name).status),
      ...members.map((name) =>
        getMemberProcessStatus(state, name)?.state === 'exited'
          ? getProcessCommands(state, name).log
          : buildEtcdHealthQuery(name),
      ),
    ],
    assess: (facts) => assessQuorum(facts, members),
    ...(cure ? { cure } : {}),
  };
}

function assessQuorum(facts: Facts<TikvState>, members: readonly Target[]): Assessment {
  const { voters, need } = getPdMajority(facts.picture);
  const inQuorum = listMembersInQuorum(facts.picture).length;
  const seen = facts.picture.vitals.pd.map(describePdMember).join(', ');
  if (inQuorum >= need)
    return refuted(`${inQuorum} of ${voters.length} members see a quorum`, { against: [facts.pictureId] });
  const hosts = members.map((member) => ({ member, host: getHostReport(facts, member) }));
  const gone = hosts.filter(({ host }) => host.value && host.value.state !== 'running');
  const grounds = { for: [facts.pictureId, ...gone.map(({ host }) => host.id)] };
  const words = gone.map(({ member, host }) => describeLostMember(facts, member, host.value)).join(', ');
  if (voters.length - gone.length < need) return supported(0.95, `${words}; ${seen}`, grounds);
  if (hosts.some(({ host }) => !host.value)) return open(0.5, `not all hosts were asked; ${seen}`, grounds);
  return open(0.5, `${voters.length - gone.length} PD processes run, yet they see no quorum (${seen})`, grounds);
}

function describeLostMember(facts: Facts<TikvState>, member: Target, witness: ProcessStatus | null): string {
  const crash = witness && describeCrashLoop(witness);
  const end = `${member} ${witness ? describeProcessStatus(witness) : ''}`;
  return crash ? `${end} (${crash}; ${findLastLogError(facts, member).value ?? 'its log tells no error'})` : end;
}

/** Every member that died or was frozen; none when that would not be enough: then a person has to bring back others. */
function planQuorumRepair(state: TikvState): RepairPlan | null {
  const back = listRecoverableMembers(state);
  const running = state.vitals.pd.filter(({ witness }) => witness.known && witness.value.state === 'running');
  if (back.length === 0 || running.length + back.length < getPdMajority(state).need) return null;
  return buildRestoreQuorumRepair(
    back.map((member) => ({ member, isFrozen: getMemberProcessStatus(state, member)?.state === 'paused' })),
  );
}

/** Members that nobody took away on purpose, and that a start may bring back. */
function listRecoverableMembers(state: TikvState): readonly Target[] {
  return state.vitals.pd.map(({ name }) => name).filter((name) => isRecoverable(getMemberProcessStatus(state, name)));
}

const isRecoverable = (witness: ProcessStatus | null): boolean =>
  witness !== null &&
  (witness.state === 'paused' ||
    (witness.state === 'exited' && !witness.stoppedByRequest && !describeCrashLoop(witness)));

function getMemberProcessStatus(state: TikvState, member: Target): ProcessStatus | null {
  const witness = findPdMember(state, member)?.witness;
  return witness?.known ? witness.value : null;
}
