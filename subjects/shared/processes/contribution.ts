import type { Target } from '../../../src/domain/ids.js';
import { type Action, defineAction } from '../../../src/subject/action.js';
import type { Assessment, CandidateCause, Facts } from '../../../src/subject/candidate.js';
import type { Contribution } from '../../../src/subject/contribution.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { type Contact, getNodeLabel } from '../node-view.js';
import { refuted, undecided } from '../verdicts/assessment.js';
import { allOf, no, unknown } from '../verdicts/verdict.js';
import { describeRepeatedExit } from './condition.js';
import { crashLoop } from './modes/crash-loop.js';
import { cutOff } from './modes/cut-off.js';
import { dead, describeStart } from './modes/dead.js';
import { frozen } from './modes/frozen.js';
import { applyProcessMode, findRole, getCauseId, nameProcess } from './modes/mode.js';
import { stopped } from './modes/stopped.js';
import { observeNode } from './node-condition.js';
import { gatherNodeFacts, type ProcessRole, type Sampled } from './role.js';
import { checkStatus, hasDied, isRunning, type ProcessStatus } from './status.js';

export function contributeProcesses<P extends Sampled>(...roles: readonly ProcessRole<P>[]): Contribution<P> {
  const resumes = [...new Set(roles.map(({ resume }) => resume.action))].map((name) =>
    buildResumeAction(
      name,
      roles.filter(({ resume }) => resume.action === name),
    ),
  );
  const actions = [...roles.map(buildStartAction), ...resumes];
  return {
    name: 'processes',
    rulesVersion: 'processes-2',
    modes: [dead, stopped, frozen, crashLoop, cutOff]
      .flatMap((mode) => applyProcessMode(mode, roles))
      .map((mode) => ({ ...mode, actions: actions.filter(({ cures }) => cures.includes(mode.id)) })),
    health: {
      observeNode(state, name) {
        const node = findRole(roles, state, name)?.find(state, name);
        return node ? observeNode(node) : null;
      },
    },
    findFallback: (candidate) => ({
      queries: [],
      assess: (open, facts) => (open.lacksHostAccess ? assessWithoutHost(roles, candidate, facts) : open),
    }),
  };
}

/** A process that exited soon after its last start is likely to do so again, so another start needs approval. */
function buildStartAction<P>(role: ProcessRole<P>): Action<P> {
  const { start } = role;
  return defineAction({
    name: start.action,
    describe: (node, state) => describeStart(start, getNodeLabel(role, state, node)),
    cures: [getCauseId(dead, role), ...(start.alsoCures ?? [])],
    precondition: (state, node) =>
      role.find(state, node)
        ? allOf(checkProcess([role], state, node, hasDied), ...(start.checkSafe ? [start.checkSafe(state, node)] : []))
        : no(`${node} is not a node that ${start.action} can start`),
    requiresApproval(state, node, runs) {
      const { process, label = node } = role.find(state, node) ?? {};
      if (process?.known && process.value.isDownSinceBoot)
        return `${label} has not run since its host booted, and someone may have stopped it on purpose before that`;
      if (process?.known && process.value.stoppedWith)
        return `${label} stopped together with other services, and someone may be working on its host`;
      if (process?.known && process.value.hasNoStopRecord)
        return `nothing shows why ${label} ended, and someone may have shut it down on purpose`;
      const exit = process?.known && describeRepeatedExit(process.value, Math.max(process.value.starts ?? 1, 1 + runs));
      const repeated = exit ? `${label} was ${exit}, so another restart needs a person's approval` : null;
      return start.requiresApproval?.(state, node) ?? repeated;
    },
    call: (node, state) => role.getManager(state).commands(node)?.start ?? null,
    needsNoRollback: RESTORATIVE,
    isDone: (state, node) => checkProcess([role], state, node, isRunning),
    timeoutMs: start.timeoutMs ?? 30_000,
    readsOnlyMembers: true,
    needsHost: true,
  });
}

/** Resumes a process that its host reports as paused. It does not help a process that is starved of resources. */
const buildResumeAction = <P>(name: string, roles: readonly ProcessRole<P>[]): Action<P> =>
  defineAction({
    name,
    describe: (node, state) =>
      `resume ${nameProcess(node, state ? findRole(roles, state, node)?.find(state, node)?.label : node)}`,
    cures: [frozen.id, ...roles.flatMap(({ resume }) => resume.alsoCures ?? [])],
    precondition: (state, node) => checkProcess(roles, state, node, (status) => status.state === 'paused'),
    call: (node, state) => findRole(roles, state, node)?.getManager(state).commands(node)?.resume ?? null,
    needsNoRollback: RESTORATIVE,
    isDone: (state, node) => checkProcess(roles, state, node, isRunning),
    readsOnlyMembers: true,
    needsHost: true,
  });

const RESTORATIVE = 'the action only returns a node to service';

function checkProcess<P>(
  roles: readonly ProcessRole<P>[],
  state: P,
  node: Target,
  isExpected: (status: ProcessStatus) => boolean,
): CheckVerdict {
  const found = findRole(roles, state, node)?.find(state, node);
  return found
    ? checkStatus(found.label ?? node, found.process, isExpected)
    : unknown(`no process status for ${node}: no such node`);
}

/** Settles what Medic's own contact with a node can settle about a cause that only its host could confirm. */
function assessWithoutHost<P extends Sampled>(
  roles: readonly ProcessRole<P>[],
  { cause: { class: id, target: node } }: CandidateCause<P>,
  facts: Facts<P>,
): Assessment {
  const because = "this cause can only be checked on the node's host";
  const role = findRole(roles, facts.state, node);
  if (!role) return undecided(because, { checkNext: 'the processes and logs on the hosts' });
  const { contact, answerId } = gatherNodeFacts(role, facts, node);
  const ruledOut = listRuledOut(role, contact, role.find(facts.state, node)?.mayHaveRestarted);
  if (ruledOut.includes(id))
    return contact === 'refused'
      ? refuted(`${node} refuses connections, so its process is not listening`, { against: [answerId] })
      : refuted(`${node} responds to Medic, so its process is running`, { against: [answerId] });
  const removal = role.describeRemoval?.(facts.state);
  return undecided(because, {
    checkNext: `the process and log of ${node} on its host${removal ? ` (${removal})` : ''}`,
  });
}

function listRuledOut<P>(role: ProcessRole<P>, contact: Contact, mayHaveRestarted = false): readonly string[] {
  const whileListening = [getCauseId(dead, role), stopped.id, cutOff.id];
  switch (contact) {
    case 'serves':
    case 'rejects':
      return [...whileListening, frozen.id, ...(mayHaveRestarted ? [] : [crashLoop.id])];
    case 'accepts':
      return whileListening;
    case 'refused':
      return [frozen.id, ...(role.causesWhileListening ?? [])];
    case 'silent':
    case 'unknown':
      return [];
  }
}
