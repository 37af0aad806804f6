import type { Target } from '../../../src/domain/ids.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import type { Assessment } from '../../../src/subject/candidate.js';
import type { Contribution } from '../../../src/subject/contribution.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { assessCrashLoop, assessDead, assessFrozen, assessStopped } from '../../shared/processes/assess.js';
import { isFailingToStart } from '../../shared/processes/condition.js';
import type { LogTail } from '../../shared/processes/manager.js';
import { getReportedLog, type ReportedFact, unanswered } from '../../shared/processes/reported.js';
import { open, refuted, supported, tooEarly } from '../../shared/verdicts/assessment.js';
import { allOf, ifAvailable, no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { disableSystemdOverride } from '../actions/disable-systemd-override.js';
import { resumeProcess } from '../actions/resume-process.js';
import { startPdMember, startStore } from '../actions/start-node.js';
import {
  describeHostStatus,
  describeStartupGrace,
  getHostReport,
  getNodeFacts,
  getStatusPortReport,
  isInStartupGrace,
  type TikvFacts,
} from '../diagnosis/facts.js';
import { checkNodeServing, checkPdMemberServing, checkStoreServing } from '../diagnosis/recovery.js';
import { getProcessCommands, getProcessManager } from '../processes.js';
import { buildEtcdHealthQuery, buildStatusPortQuery, buildStoreQuery, getPdStoreId } from '../services.js';
import { describeReachability } from '../state/format.js';
import { findPdMember, findStore, getProcessStatus, getTimings, isResponding } from '../state/lookup.js';
import { getRecentHeartbeatAgeMs } from '../state/pd-store-view.js';
import { getUnresponsiveMs } from '../state/trends.js';
import type { TikvState } from '../state.js';

const processDead: FailureMode<TikvState> = {
  id: 'process-dead',
  title: 'a store process exited unexpectedly',
  advice:
    "Check the service's status and the end of its log on the host, and `dmesg` for an out-of-memory kill. Then start the service.",
  explains: ['store-failing'],
  isUpstream: true,
  diagnose({ target: store, state }) {
    const { status, log } = getProcessCommands(state, store);
    return {
      claim: `the ${store} process died`,
      queries: [status, log, buildStatusPortQuery(store), buildStoreQuery(getPdStoreId(state, store))],
      assess: (facts) => assessStoreDead(facts, store),
      repair: {
        title: `start store ${store}`,
        wouldHaveRefuted: `a ${store} process that is running or was stopped deliberately`,
        effect: `${store} runs again, its regions regain their third replica, and PD reports it as Up after its first heartbeat`,
        risk: 'low: no other node is affected; if the store dies again, the cluster is no worse off',
        steps: [{ kind: 'action', action: 'start-store', target: store }],
      },
    };
  },
  actions: [startStore],
  isGone: checkStoreRestarted,
};

const pdMemberDead: FailureMode<TikvState> = {
  id: 'pd-member-dead',
  title: 'one PD process exited unexpectedly',
  advice: "Check the service's status and the end of its log on the host. Then start the PD member.",
  explains: ['pd-member-failing'],
  diagnose: ({ target: member, state }) => ({
    claim: `the ${member} process died`,
    queries: [getProcessCommands(state, member).status, buildEtcdHealthQuery(member)],
    assess: (facts) => assessDead(getNodeFacts(facts, member)),
    repair: {
      title: `start PD member ${member}`,
      wouldHaveRefuted: `a ${member} process that is running or was stopped deliberately`,
      effect: `${member} rejoins the PD group with its existing data, which restores PD's fault tolerance`,
      risk: 'low: no other node is affected; if the process exits again, the cluster is no worse off',
      steps: [{ kind: 'action', action: 'start-pd-member', target: member }],
    },
  }),
  actions: [startPdMember],
  isGone: checkPdMemberServing,
};

const crashLoop: FailureMode<TikvState> = {
  id: 'crash-loop',
  title: 'a process crashes soon after every start',
  advice: 'Read the last FATAL or panic line in the log and in stderr, and fix that error before the next start.',
  explains: ['store-failing', 'pd-member-failing'],
  diagnose({ target: node, state }) {
    const { status, log } = getProcessCommands(state, node);
    return {
      claim: `the ${node} process crashes soon after every start`,
      queries: [status, log],
      assess: (facts) => assessCrashLoop(getNodeFacts(facts, node)),
    };
  },
  actions: [disableSystemdOverride],
  isGone: (state, node) =>
    findPdMember(state, node) ? checkPdMemberServing(state, node) : checkStoreRestarted(state, node),
};

const stoppedByRequest: FailureMode<TikvState> = {
  id: 'stopped-by-request',
  title: 'the store was stopped deliberately',
  advice: 'Ask the operator who stopped the node to start it, or open a maintenance window.',
  explains: ['store-failing', 'pd-member-failing', 'pd-member-missing'],
  diagnose: ({ target: node, state }) => ({
    claim: `${node} was stopped deliberately`,
    queries: [getProcessCommands(state, node).status],
    assess: (facts) => assessStopped(getNodeFacts(facts, node)),
    outcome: {
      conclusion: 'expected',
      expectation: 'planned-stop',
      why: `${node} was stopped deliberately; the operator who stopped it should start it again`,
    },
  }),
  isGone: checkStoreRestarted,
};

const processFrozen: FailureMode<TikvState> = {
  id: 'process-frozen',
  title: 'the process exists but is frozen',
  advice:
    "Check the process's state with `ps -o stat,wchan`. Resume a stopped process with `kill -CONT`. If it is waiting for I/O, check the disk.",
  explains: ['store-failing', 'pd-member-failing'],
  isUpstream: true,
  diagnose({ target: node, state, symptom }) {
    const isStore = symptom === 'store-failing';
    return {
      claim: `the ${node} process exists but is frozen`,
      queries: [getProcessCommands(state, node).status, ...(isStore ? [buildStatusPortQuery(node)] : [])],
      assess: (facts) => (isStore ? assessStoreFrozen(facts, node) : assessFrozen(getNodeFacts(facts, node))),
      repair: {
        title: `resume the ${node} process`,
        wouldHaveRefuted: `the host showing ${node} as running, or a response on its ${isStore ? 'status' : 'client'} port`,
        effect: `${node} continues where it stopped, with its data and connections intact`,
        risk: 'low: no other node is affected, and the resumed node revalidates its leases before serving requests',
        steps: [{ kind: 'action', action: 'resume-process', target: node }],
      },
    };
  },
  actions: [resumeProcess],
  isGone: checkNodeServing,
};

export const PROCESSES: Contribution<TikvState> = {
  name: 'processes',
  modes: [processDead, pdMemberDead, crashLoop, stoppedByRequest, processFrozen],
};

/** Adds what the store's status port and log show to the diagnosis of a dead process. */
function assessStoreDead(facts: TikvFacts, store: Target): Assessment {
  const dead = assessDead(getNodeFacts(facts, store));
  if (dead.status !== 'supported') return dead;
  const port = getStatusPortReport(facts, store);
  const log = classifyLogEnding(facts, store);
  const aside = log.value === 'ends abruptly' ? "; the store's log ends abruptly" : '';
  const reach = port.value ? `; status port: ${describeReachability(port.value)}` : '';
  return supported(port.value ? 0.95 : 0.85, `${dead.because}${reach}${aside}`, {
    for: [getHostReport(facts, store).id, port.id, log.value === 'ends abruptly' ? log.id : null],
  });
}

/**
 * Number of heartbeat intervals to leave a frozen process alone. A process that was paused by a debugger or for a
 * snapshot may resume without Medic's help.
 */
const FROZEN_GRACE_HEARTBEATS = 4;

function assessStoreFrozen(facts: TikvFacts, store: Target): Assessment {
  const { host, condition } = getNodeFacts(facts, store);
  if (!host.value || !condition) return unanswered(0.3, host);
  const hostStatusText = describeHostStatus(store, host.value);
  if (host.value.state === 'exited' || isFailingToStart(condition))
    return refuted(`${hostStatusText}, so the process is not frozen`, { against: [host.id] });
  const port = getStatusPortReport(facts, store);
  if (!port.value) return open(0.3, port.why, { for: [host.id] });
  const both = [host.id, port.id];
  const reach = `status port: ${describeReachability(port.value)}`;
  if (isResponding(port.value)) return refuted(`${hostStatusText}; ${reach}`, { against: both });
  if (host.value.state === 'paused') {
    const waitedMs = getUnresponsiveMs(facts.state, store);
    if (waitedMs < FROZEN_GRACE_HEARTBEATS * getTimings(facts.state).storeHeartbeatMs)
      return tooEarly(
        0.6,
        `${hostStatusText}, and the store has not responded for ${formatPreciseAge(waitedMs)}: the process may still resume on its own`,
        {
          for: both,
        },
      );
    return supported(0.95, `${hostStatusText}, ${reach}`, { for: both });
  }
  if (isInStartupGrace(facts.state, host.value))
    return tooEarly(0.2, `${describeStartupGrace(facts.state, store, host.value)}, ${reach}`);
  const beat = getRecentHeartbeatAgeMs(facts.state, store, getTimings(facts.state).storeHeartbeatMs);
  if (beat !== null && beat < getUnresponsiveMs(facts.state, store))
    return refuted(
      `${hostStatusText}, and the store sent a heartbeat ${formatPreciseAge(beat)} ago while its port was not responding, so the process is not frozen`,
      {
        against: [host.id, facts.stateId],
      },
    );
  return open(
    0.4,
    `${hostStatusText}, but the store is not responding (${reach}): the process is starved of resources, or frozen in a way that the host does not show`,
    {
      for: [port.id],
    },
  );
}

/** Returns the tail of a node's log. */
const getNodeLog = (facts: TikvFacts, node: Target): ReportedFact<LogTail> =>
  getReportedLog(facts, getProcessManager(facts.state), getProcessCommands(facts.state, node).log);

/**
 * Checks whether the log ends without a shutdown message. This is only supporting evidence, because a log shows only
 * what the process chose to write.
 */
function classifyLogEnding(facts: TikvFacts, node: Target): ReportedFact<'ends abruptly' | 'logs a shutdown'> {
  const { value, id } = getNodeLog(facts, node);
  if (!value || value.lines.length === 0) return { value: null, id: null, why: 'no log is available' };
  const hasShutdownMessage = value.lines.some((line) =>
    /\b(SIGTERM|SIGINT|shutting down|stopped gracefully|exiting)\b/i.test(line),
  );
  return { value: hasShutdownMessage ? 'logs a shutdown' : 'ends abruptly', id, why: '' };
}

/**
 * Checks that a restarted store is serving. PD keeps reporting a dead store as Up for a while, so the heartbeat must
 * come from the current process.
 */
function checkStoreRestarted(state: TikvState, store: Target): CheckVerdict {
  return allOf(
    checkStoreServing(state, store),
    ...ifAvailable(getProcessStatus(state, store), checkHeartbeatSinceStart(state, store)),
  );
}

/** Checks that the store's last heartbeat in PD is newer than the start of its current process. */
function checkHeartbeatSinceStart(state: TikvState, name: Target): CheckVerdict {
  const store = findStore(state, name);
  if (!store?.pd.known || !store.witness.known)
    return unknown(`the start time or last heartbeat of ${name} is not known`);
  const heartbeat = store.pd.value?.lastHeartbeat ?? null;
  const isNewer = heartbeat !== null && heartbeat > store.witness.value.startedAt;
  const message = `heartbeat from the process that started at ${store.witness.value.startedAt}`;
  return isNewer ? yes(`PD has received a ${message}`) : no(`PD has not yet received a ${message}`);
}
