import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause } from '../../../src/subject/candidate.js';
import { assessDead, assessFrozen, assessStopped } from '../../shared/processes/assess.js';
import { open, refuted, supported, tooEarly } from '../../shared/verdicts/assessment.js';
import { getProcessCommands } from '../processes.js';
import { buildEtcdHealthQuery, buildPdMembersQuery } from '../services.js';
import { describeClusterIdChange } from '../state/cluster-id.js';
import { getTimings } from '../state/lookup.js';
import { explainNewPdLeader } from '../state/pd-store-view.js';
import type { TikvState } from '../state.js';
import { buildResumeRepair, buildStartMemberRepair } from './repairs.js';
import type { TikvFacts } from './responses.js';
import { getEvidenceId, getNodeFacts } from './responses.js';
import { buildCrashLoopCandidate } from './store-candidates.js';

type TikvCandidate = CandidateCause<TikvState>;

/**
 * Candidate cause for a new PD leader that has not yet received the stores' heartbeats. This condition resolves by
 * itself.
 */
export function buildPdStaleCandidate(): TikvCandidate {
  return {
    cause: { class: 'pd-stale', target: 'pd' },
    claim: 'a new PD leader has not received store heartbeats yet',
    queries: [buildPdMembersQuery()],
    assess: (facts) => assessStale(facts),
  };
}

function assessStale(facts: TikvFacts): Assessment {
  const { leadership } = facts.state.health;
  const evidenceIds = [facts.stateId, getEvidenceId(facts, buildPdMembersQuery())];
  if (!leadership.known) return open(0.2, `PD cannot be read: ${leadership.reason}`);
  const newLeaderReason = explainNewPdLeader(facts.state, getTimings(facts.state).disconnectedMs);
  if (newLeaderReason !== null) return tooEarly(0.5, newLeaderReason, { for: evidenceIds });
  return refuted(`the PD leader is ${leadership.value.leader ?? 'none'} and no recent leader change was seen`, {
    against: evidenceIds,
  });
}

/**
 * Candidate cause for a PD that reports a different cluster ID. It has no automatic repair, because only an operator
 * can distinguish lost data from a cluster that was replaced on purpose.
 */
export const buildPdDataLostCandidate = (): TikvCandidate => ({
  cause: { class: 'pd-data-lost', target: 'pd' },
  claim: 'PD has lost its data, or belongs to another cluster',
  queries: [buildPdMembersQuery()],
  assess(facts) {
    const evidenceIds = [facts.stateId, getEvidenceId(facts, buildPdMembersQuery())];
    const changed = describeClusterIdChange(facts.state);
    if (changed === null) return open(0.2, 'PD no longer reports a different cluster ID');
    return supported(0.95, `${changed}. ${RECOVERY_ADVICE}`, { for: evidenceIds });
  },
});

const RECOVERY_ADVICE =
  "Do not delete the stores' data. Restore PD's data directory, or run pd-recover with the old cluster ID. " +
  "If the cluster was replaced on purpose, delete this cluster's file in subjects/ under Medic's home directory and restart Medic";

/** Candidate causes for one PD member that is down while the others serve. */
export function listMemberCandidates(member: Target, state: TikvState): readonly TikvCandidate[] {
  const { status } = getProcessCommands(state, member);
  return [
    {
      cause: { class: 'pd-member-dead', target: member },
      claim: `the ${member} process died`,
      queries: [status, buildEtcdHealthQuery(member)],
      assess: (facts) => assessDead(getNodeFacts(facts, member)),
      repair: buildStartMemberRepair(member),
    },
    {
      cause: { class: 'process-frozen', target: member },
      claim: `the ${member} process exists but is frozen`,
      queries: [status],
      assess: (facts) => assessFrozen(getNodeFacts(facts, member)),
      repair: buildResumeRepair(member, 'client'),
    },
    buildCrashLoopCandidate(member, state),
    buildMemberStoppedCandidate(member, state),
  ];
}

export function buildMemberStoppedCandidate(member: Target, state: TikvState): TikvCandidate {
  return {
    cause: { class: 'stopped-by-request', target: member },
    claim: `${member} was stopped deliberately`,
    queries: [getProcessCommands(state, member).status],
    assess: (facts) => assessStopped(getNodeFacts(facts, member)),
    outcome: {
      conclusion: 'expected',
      expectation: 'planned-stop',
      why: `${member} was stopped deliberately; the operator who stopped it should start it again`,
    },
  };
}
