import type { Target } from '../../../src/domain/ids.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { describeProcessStatus } from '../../shared/processes/status.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { describeClusterIdChange } from '../state/cluster-id.js';
import { describeReachability } from '../state/format.js';
import {
  findPdMember,
  findStore,
  getProcessStatus,
  getReachability,
  getTimings,
  isResponding,
} from '../state/lookup.js';
import { describePdMember, getPdMajority, isUnchecked, listMembersInQuorum } from '../state/pd-quorum.js';
import { explainNewPdLeader, getPdStoreView, isUpWithFreshHeartbeat } from '../state/pd-store-view.js';
import type { TikvState } from '../state.js';

/** Checks that the host reports the process as running, not exited or frozen. */
export function checkHostReportsRunning(state: TikvState, node: Target): CheckVerdict {
  const processStatus = getProcessStatus(state, node);
  if (!processStatus.known) return unknown(`no process status for ${node}: ${processStatus.reason}`);
  const message = `the host shows ${node} ${describeProcessStatus(processStatus.value)}`;
  return processStatus.value.state === 'running' ? yes(message) : no(message);
}

/** Checks that the node's port responds to Medic's own client. */
export function checkPortResponds(state: TikvState, node: Target): CheckVerdict {
  const reach = getReachability(state, node);
  if (!reach.known) return unknown(`Medic did not check ${node}: ${reach.reason}`);
  return isResponding(reach.value)
    ? yes(`${node} responds to Medic`)
    : no(`${node}: ${describeReachability(reach.value)}`);
}

/** Checks that PD reports the store as Up and that its heartbeat is fresh. */
export function checkPdReportsUp(state: TikvState, name: Target): CheckVerdict {
  const store = findStore(state, name);
  if (!store) return unknown(`${name} is not among the stores that Medic observed`);
  const pdView = getPdStoreView(state, store);
  if (pdView.kind === 'unknown') return unknown(`${name}: ${pdView.why}`);
  if (pdView.kind === 'unlisted') return no(`PD does not list ${name}`);
  const age =
    pdView.silentMs === null ? 'no heartbeat received' : `last heartbeat ${formatPreciseAge(pdView.silentMs)} ago`;
  const message = `PD reports ${name} as ${pdView.store.state}, ${age}`;
  return isUpWithFreshHeartbeat(state, pdView) ? yes(message) : no(message);
}

/** Checks that the store's last heartbeat in PD is newer than the start of its current process. */
export function checkHeartbeatSinceStart(state: TikvState, name: Target): CheckVerdict {
  const store = findStore(state, name);
  if (!store?.pd.known || !store.witness.known)
    return unknown(`the start time or last heartbeat of ${name} is not known`);
  const heartbeat = store.pd.value?.lastHeartbeat ?? null;
  const isNewer = heartbeat !== null && heartbeat > store.witness.value.startedAt;
  const message = `heartbeat from the process that started at ${store.witness.value.startedAt}`;
  return isNewer ? yes(`PD has received a ${message}`) : no(`PD has not yet received a ${message}`);
}

/** Checks that a majority of PD members report a quorum and that the PD leader can be read. */
export function checkPdServing(state: TikvState): CheckVerdict {
  const changed = describeClusterIdChange(state);
  if (changed !== null) return no(changed);
  const { leadership } = state.health;
  const { voters, need } = getPdMajority(state);
  const count = listMembersInQuorum(state).length;
  const unchecked = state.health.pd.filter(isUnchecked).length;
  if (count < need && count + unchecked >= need)
    return unknown(`${unchecked} of ${voters.length} PD members could not be checked`);
  if (!leadership.known) return no(`Medic cannot read from PD: ${leadership.reason}`);
  const message = `${count} of ${voters.length} PD members report a quorum, leader: ${leadership.value.leader ?? 'none'}`;
  return count >= need && leadership.value.leader !== null ? yes(message) : no(message);
}

/** Checks that the hosts report enough running PD processes for a quorum. */
export function checkPdMajorityRunning(state: TikvState): CheckVerdict {
  const { voters, need } = getPdMajority(state);
  const verdicts = voters.map((voter) => checkHostReportsRunning(state, voter).verdict);
  const count = verdicts.filter((verdict) => verdict === 'yes').length;
  const message = `the hosts show ${count} of ${voters.length} PD processes running`;
  if (count >= need) return yes(message);
  const unchecked = verdicts.filter((verdict) => verdict === 'unknown').length;
  if (count + unchecked >= need)
    return unknown(`the hosts of ${unchecked} of ${voters.length} PD members could not be checked`);
  return no(`the hosts show ${voters.length - count - unchecked} of ${voters.length} PD processes not running`);
}

/** Checks that this PD member responds and that its etcd reports a quorum. */
export function checkMemberInQuorum(state: TikvState, name: Target): CheckVerdict {
  const member = findPdMember(state, name);
  if (!member) return unknown(`${name} is not among the PD members that Medic observed`);
  const message = describePdMember(member);
  if (isUnchecked(member)) return unknown(message);
  return member.quorum.known && member.quorum.value.healthy ? yes(message) : no(message);
}

/** Checks that the PD leader has led long enough to have received a heartbeat from every store. */
export function checkLeaderKnowsStores(state: TikvState): CheckVerdict {
  const newLeaderReason = explainNewPdLeader(state, getTimings(state).disconnectedMs);
  return newLeaderReason === null
    ? yes('the PD leader has been in place long enough to receive heartbeats from all stores')
    : unknown(newLeaderReason);
}
