import type { Call, ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { EvidenceId, Instant, Target } from '../../../src/domain/ids.js';
import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import type { Assessment, Facts } from '../../../src/subject/candidate.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { type Contact, isReachable, type NodeView } from '../node-view.js';
import type { Clue } from '../verdicts/assessment.js';
import { getProcessCondition, type ProcessCondition } from './condition.js';
import { quoteExitReason } from './exit-reason.js';
import type { ProcessManager } from './manager.js';
import { getReportedLog, getReportedStatus, type ReportedFact } from './reported.js';
import type { ProcessStatus } from './status.js';

export interface Sampled {
  readonly at: Instant;
}

/** How the processes of one kind of node, such as TiKV's stores, are inspected. */
export interface ProcessView<P> extends NodeView<P> {
  getManager(state: P): ProcessManager;
  /** Lists queries for log files, which are read as well as the manager's own log. */
  listLogQueries?(state: P, node: Target): readonly ShellCall[];
  /** Takes the contact from a ticket's own query, in place of the cluster state. */
  readContact?(facts: Facts<P>, node: Target): { readonly contact: Contact; readonly id: EvidenceId | null };
}

/** One kind of node, with everything that its service adds to the shared process failure modes. */
export interface ProcessRole<P> extends ProcessView<P>, Partial<Record<ProcessFailure, Refinement<P>>> {
  /** The symptoms behind which one of these processes may have failed. */
  readonly explains: readonly string[];
  /** Lists the service's own queries that show whether a node responds. */
  listContactQueries?(state: P, node: Target): readonly Call[];
  readonly start: Revival<P> & {
    /** Goes before the node's name, as in `start store tikv-2`. */
    readonly noun?: string;
    /** What a start achieves, as the end of a sentence that begins with the node's name. */
    readonly effect: string;
    /** A further precondition, such as that no data would be lost. */
    checkSafe?(state: P, node: Target): CheckVerdict;
    requiresApproval?(state: P, node: Target): string | null;
    readonly timeoutMs?: number;
  };
  readonly resume: Revival<P>;
  /** Returns the reason why a node may be neither started nor resumed, with advice for the person who takes over. */
  mustStayDown?(state: P, node: Target): { readonly reason: string; readonly advice: string } | null;
  /** The service's own causes that are possible only while a process listens on the node's port. */
  readonly causesWhileListening?: readonly string[];
  /** Says what else a person can do about a node that is down on a host that Medic cannot access. */
  describeRemoval?(state: P): string | null;
}

export type ProcessFailure = 'dead' | 'frozen' | 'crashLoop' | 'stopped' | 'cutOff';

interface Refinement<P> {
  /** Set if the service has released the cause under another name. */
  readonly cause?: { readonly id: string; readonly title: string };
  /** Takes the place of the role's `explains`. A mode that explains nothing is left out. */
  readonly explains?: readonly string[];
  /** Follows the general advice. */
  readonly advice?: string;
  readonly isUpstream?: true;
  listQueries?(state: P, node: Target): readonly Call[];
  /** Weighs the service's own evidence against the assessment from the host's. */
  assess?(fromHost: Assessment, seen: NodeFacts, facts: Facts<P>): Assessment;
}

/** An action that returns a node to service. */
interface Revival<P> {
  readonly action: string;
  /** Causes of the service's own whose repair also uses the action. */
  readonly alsoCures?: readonly string[];
  risk(state: P, node: Target): string;
}

/** What a ticket knows about a node that is not serving. */
export interface NodeFacts {
  readonly node: Target;
  /** What a sentence calls it. */
  readonly label: string;
  readonly host: ReportedFact<ProcessStatus>;
  /** `null` if the host gave no status. */
  readonly condition: ProcessCondition | null;
  readonly contact: Contact;
  readonly doesAnswer: boolean;
  /** ID of the evidence for `contact`. */
  readonly answerId: EvidenceId;
  quoteExit(): Clue;
}

const NO_ACCESS = { value: null, id: null, why: "Medic cannot query the node's process", isUnavailable: true };

/** Combines the host's answers to a ticket's queries with the cluster state. */
export function gatherNodeFacts<P extends Sampled>(view: ProcessView<P>, facts: Facts<P>, node: Target): NodeFacts {
  const { state, stateId } = facts;
  const manager = view.getManager(state);
  const commands = manager.commands(node);
  const found = view.find(state, node);
  const { contact, id } = view.readContact?.(facts, node) ?? { contact: found?.contact ?? 'unknown', id: null };
  const doesAnswer = isReachable(contact);
  const reported = commands ? getReportedStatus(facts, manager, commands.status) : NO_ACCESS;
  const inState = found && getValueOrNull(found.process);
  // The monitor asks systemd for more properties than a ticket's query may, and so sees more kinds of failed start.
  // It also asks what else stopped on the host.
  const isSeenOnlyInState =
    (inState?.failedToStart || inState?.stoppedWith) &&
    reported.id !== null &&
    (reported.value?.startedAt ?? inState.startedAt) === inState.startedAt;
  const host = isSeenOnlyInState && reported.value?.state !== 'running' ? { ...reported, value: inState } : reported;
  const condition =
    host.value &&
    commands &&
    getProcessCondition(host.value, {
      sampled: { status: inState, at: state.at },
      recentRestarts: found?.recentRestarts,
      loggedRestarts: getReportedLog(facts, manager, commands.log).value?.restarts,
      doesAnswer,
    });
  const quoteExit = () => quoteExitReason(facts, node, listLogQueries(view, state, node));
  return {
    node,
    label: found?.label ?? node,
    host,
    condition,
    contact,
    doesAnswer,
    answerId: id ?? stateId,
    quoteExit,
  };
}

export function listLogQueries<P>(view: ProcessView<P>, state: P, node: Target): readonly ShellCall[] {
  const log = view.getManager(state).commands(node)?.log;
  return log ? [log, ...(view.listLogQueries?.(state, node) ?? [])] : [];
}
