import { type CancellationScope, proxySinks, setCurrentDetails, upsertSearchAttributes } from '@temporalio/workflow';
import { formatCause } from '../../src/domain/diagnosis/cause.js';
import type { Evidence } from '../../src/domain/diagnosis/evidence.js';
import { getLeadingHypothesis } from '../../src/domain/diagnosis/hypotheses.js';
import { addObjections, type Objection } from '../../src/domain/diagnosis/objection.js';
import { getNoProgressWarning, type Progress } from '../../src/domain/diagnosis/progress.js';
import type { Call } from '../../src/domain/diagnosis/query.js';
import type { RelatedTicket } from '../../src/domain/fleet/members.js';
import type { GateNews } from '../../src/domain/fleet/state.js';
import { type EvidenceId, evidenceId, type Instant, instant, type TicketId } from '../../src/domain/ids.js';
import type { Violation } from '../../src/domain/monitor/violation.js';
import {
  type DetailsContext,
  describeNeed,
  formatWorkflowDetails,
  type ResetPoint,
} from '../../src/domain/render/workflow-details.js';
import { isClosed, nextPhase, type OpenPhase, type Transition } from '../../src/domain/ticket/phases.js';
import type { Bookmark, RunMemory } from '../../src/domain/ticket/run-memory.js';
import { getIncidentStart, getTicketTarget, type Ticket, type TicketSettings } from '../../src/domain/ticket/ticket.js';
import { appendTimelineEvent, type TimelineEvent, type TimelineEventData } from '../../src/domain/ticket/timeline.js';
import type { ScheduledWaitEvent } from '../../src/domain/ticket/waits.js';
import type { StepRef } from '../activity-contract.js';
import type { Decision, TicketInput } from '../contract.js';
import { MEMO_KEYS, type NarrativeSinks, type StopSignal, type TicketTimes } from '../contract.js';
import { createMemoWriter } from '../memo.js';
import { buildTicketRow } from '../ticket-row.js';
import { ATTRIBUTES, toSearchKeyword } from '../ticket-start.js';

const { story } = proxySinks<NarrativeSinks>();

export interface StopRequest extends StopSignal {
  readonly kind: 'abort' | 'close' | 'take' | 'merge';
  readonly into?: TicketId;
  /** If set, the running step finishes and no further step starts. */
  readonly stopsPlan?: true;
}

export interface StartedQuery {
  readonly id: EvidenceId;
  readonly call: Call;
  readonly why: string;
  readonly scope: CancellationScope;
  isDone: boolean;
  /** Set once the ticket has gone on without it. */
  isLate?: true;
  found: Evidence | null;
  /** Why it could not be run. */
  failure?: string;
}

interface UnhandledMessages {
  readonly hinted: boolean;
  readonly decision: Decision | null;
  readonly amendment: { readonly isOwnPlan: boolean } | null;
}

/** Holds the only mutable reference to a ticket's state. Every change and event goes through these methods. */
export class TicketRun {
  /** An abort, close or takeover request that has not been handled yet. */
  stopRequest: StopRequest | null = null;
  /** True if version 0.5 or earlier ended the previous run while escalated, after it had notified the escalation chain. */
  waitsOn: boolean;
  /** Where the previous workflow run left off, until that wait has resumed or the phase changes. */
  bookmark: Bookmark = {};
  /** Says when this workflow run ends. `postponedTo` counts events. While `isEnding`, no further work begins. */
  readonly history: { isLong: boolean; isEnding: boolean; postponedTo?: number } = { isLong: false, isEnding: false };
  /** The messages that the main loop has not handled yet. */
  inbox: UnhandledMessages | undefined;
  /** True during work beside the main loop that has to end in this workflow run. */
  isOnDuty = false;
  /** True while the ticket waits for the model or the rules. */
  isReasoning = false;
  /** Counts the messages that added or cleared violations. */
  symptomChanges = 0;
  /** The queries whose results are not in the ticket's evidence yet. */
  queries: StartedQuery[] = [];
  /** The steps and rollbacks since the ticket was opened or reopened. */
  readonly startedSteps: { readonly at: Instant; readonly call: Call }[] = [];
  /** True while a command may be running. */
  isActing = false;
  /** Set while the ticket has a repair slot or waits for one. `preApproved` are its plan's pre-approved actions. */
  atGate: { readonly preApproved: readonly string[] } | null = null;
  /** What the fleet's gate has said, and the ticket has not acted on yet. */
  readonly gateNews = new Set<GateNews['what']>();
  /** What the gate was last told about the ticket, as JSON. */
  presence = '';
  /** The symptoms and effects whose runbooks have been looked up. */
  recalledFor: readonly string[] = [];
  /** A service whose ticket is about to open, and may lead this one. */
  expected: string | undefined;
  /** The tickets that the gate last listed for the reasoner. */
  related: readonly RelatedTicket[] = [];
  /** The lead that the timeline last named. */
  announcedLead: TicketId | undefined;
  /** What will happen if no operator responds. Empty unless the ticket is waiting for an operator. */
  ahead: readonly ScheduledWaitEvent[] = [];
  /** Cancels the handler of the current phase. Set by the main loop. */
  interrupt: () => void = () => {};
  /** What the last turn concluded, until a row of the Temporal UI has shown it. */
  conclusion: string | null = null;
  /** Only those of this workflow run, because each run numbers its events anew. */
  private readonly resetPoints: ResetPoint[] = [];
  private readonly attributes = new Map<string, string | null>();
  private allotted: number;
  private awaiting = '';
  private rejected: DetailsContext['rejected'];
  private readonly list = createMemoWriter(MEMO_KEYS.ticket);

  constructor(
    private state: Ticket,
    readonly input: TicketInput,
  ) {
    this.waitsOn = state.phase === 'escalated';
    this.announcedLead = state.incident?.lead?.ticket;
    // Continue numbering from the highest evidence ID rather than from the number of evidence records. The IDs can have
    // gaps, because the ID of a query that failed permanently is never reused.
    this.allotted = Math.max(0, ...state.evidence.map(({ id }) => Number(id.slice(1))));
    if (input.carried?.memory) this.restore(input.carried.memory);
  }

  private restore(memory: RunMemory): void {
    this.waitsOn = false;
    this.bookmark = memory.bookmark;
    this.startedSteps.push(...memory.startedSteps);
    this.atGate = memory.atGate;
    for (const news of memory.gateNews) this.gateNews.add(news);
    this.presence = memory.presence;
    this.recalledFor = memory.recalledFor;
    this.expected = memory.expected;
    this.announcedLead = memory.announcedLead;
  }

  takeBookmark(): Bookmark {
    const { bookmark } = this;
    this.bookmark = {};
    return bookmark;
  }

  private get ui(): TicketSettings['temporalUi'] {
    return this.input.admission.temporalUi;
  }

  get ticket(): Ticket {
    return this.state;
  }

  /** If an agent's task repairs a service, the timings for verifying the repair come from that service. */
  get times(): TicketTimes {
    const { actsOn } = this.state.agentRun ?? {};
    return actsOn ? { ...this.input.times, proof: actsOn.proof } : this.input.times;
  }

  /** The service that an agent's task repairs. Otherwise `{}`, and activities use the ticket's own service. */
  get place(): Pick<StepRef, 'subject'> {
    const { actsOn } = this.state.agentRun ?? {};
    return actsOn ? { subject: actsOn.subject } : {};
  }

  get openPhase(): OpenPhase | null {
    return isClosed(this.state.phase) ? null : this.state.phase;
  }

  now(): Instant {
    return instant(Date.now());
  }

  recordEvent(eventData: TimelineEventData): void {
    const { trail, event } = appendTimelineEvent(this.state.trail, this.now(), eventData);
    this.state = { ...this.state, trail };
    story.event(this.state.id, event, getIncidentStart(this.state));
  }

  trimTimeline(trim: (events: readonly TimelineEvent[]) => readonly TimelineEvent[]): void {
    const { trail } = this.state;
    this.state = { ...this.state, trail: { ...trail, events: trim(trail.events) } };
  }

  updateState(part: Partial<Omit<Ticket, 'phase' | 'trail' | 'id'>>): void {
    this.state = { ...this.state, ...part };
  }

  /** Moves the ticket to its next phase. This is the only method that changes the phase. */
  transition(why: Transition, because: string): void {
    const from = this.state.phase;
    const to = nextPhase(from, why);
    this.waitsOn = false;
    this.bookmark = {};
    this.rejected = undefined;
    const {
      withheldPage: _withheldPage,
      gitWait: _gitWait,
      awaitsStore: _awaitsStore,
      restoredAt,
      ...state
    } = this.state;
    this.state = { ...state, phase: to, ...(restoredAt && isClosed(to) && { restoredAt }) };
    this.recordEvent({ type: 'moved', from, to, why, because });
    this.publishStatus(because);
  }

  publishStatus(awaiting: string): void {
    this.awaiting = awaiting;
    const belief = getLeadingHypothesis(this.state.hypotheses);
    const target = getTicketTarget(this.state);
    const need = describeNeed(this.state);
    this.publishAttributes([
      { key: ATTRIBUTES.phase, value: this.state.phase },
      ...(belief ? [{ key: ATTRIBUTES.cause, value: toSearchKeyword(formatCause(belief.cause)) }] : []),
      ...(target ? [{ key: ATTRIBUTES.target, value: toSearchKeyword(target) }] : []),
      ...(this.ui?.hasNeedsAttribute ? [{ key: ATTRIBUTES.needs, value: need && toSearchKeyword(need) }] : []),
    ]);
    this.publishDetails();
    this.list(buildTicketRow(this.state));
  }

  /** Each write is an event in the history, so one that would change nothing is left out. */
  publishAttributes(pairs: { key: typeof ATTRIBUTES.phase; value: string | null }[]): void {
    if (pairs.every(({ key, value }) => this.attributes.get(key.name) === value)) return;
    for (const { key, value } of pairs) this.attributes.set(key.name, value);
    upsertSearchAttributes(pairs);
  }

  /** Shows a rejected message in the Temporal UI until the phase changes. This adds nothing to the history. */
  publishRejection(rejected: DetailsContext['rejected']): void {
    this.rejected = rejected;
    this.publishDetails();
  }

  publishResetPoint(point: ResetPoint): void {
    this.resetPoints.push(point);
    this.publishDetails();
  }

  private publishDetails(): void {
    const { awaiting, rejected, resetPoints, ui } = this;
    setCurrentDetails(
      formatWorkflowDetails(this.state, { awaiting, rejected, resetPoints, command: './medic', ...ui }),
    );
  }

  /**
   * Returns the Temporal UI's summary for an activity or timer that can follow a turn's reasoning. A summary is fixed
   * when its activity is scheduled, so the reasoning's conclusion has to go on the row after it.
   */
  describeRow(action: string): string {
    const { conclusion } = this;
    this.conclusion = null;
    return conclusion === null ? action : `${conclusion} · next, ${action}`;
  }

  /** Returns the summary for the first activity after the current turn's reset point. */
  describeTurnRow(action: string): string {
    const point = this.resetPoints.find(({ turn }) => turn === this.state.turn);
    return `turn ${this.state.turn}: ${action}${point ? ` · to redo, reset to event ${point.eventId}` : ''}`;
  }

  publishSymptoms(): void {
    this.publishAttributes([{ key: ATTRIBUTES.severity, value: this.state.severity }]);
    this.publishStatus(this.awaiting);
  }

  storeViolationPayloads(violations: readonly Violation[]): void {
    const kept = violations.flatMap((violation) => violation.kept ?? []);
    if (kept.length > 0) this.storeEvidence('details attached to the symptom report', kept);
  }

  /** Stores evidence that was supplied to the ticket rather than collected by a query. */
  storeEvidence(why: string, found: readonly Omit<Evidence, 'id'>[]): void {
    this.addEvidence(
      why,
      found.map((each): Evidence => ({ id: this.allocateEvidenceId(), ...each })),
    );
  }

  addEvidence(why: string, evidence: readonly Evidence[]): void {
    this.updateState({ evidence: [...this.state.evidence, ...evidence] });
    this.recordEvent({ type: 'looked', why, evidence });
  }

  allocateEvidenceId(): EvidenceId {
    this.allotted += 1;
    return evidenceId(this.allotted);
  }

  /** Tells the next investigation round why a request from the model or the rules was not carried out. */
  recordObjection(about: Objection['about'], ...reasons: readonly string[]): void {
    this.addObjections(reasons.map((words) => ({ about, words, quotesOutput: false })));
  }

  /** Records why a repair failed or did not help, in words that quote the output of its steps or of health checks. */
  recordRepairFailure(words: string): void {
    this.addObjections([{ about: 'proposal', words, quotesOutput: true }]);
  }

  private addObjections(added: readonly Objection[]): void {
    const { refusals, objections = [] } = this.state;
    this.updateState({
      refusals: [...refusals, ...added.map(({ words }) => words)].slice(-10),
      objections: addObjections(objections, added),
    });
  }

  /** The reasons go into the timeline and are passed to the next investigation round. */
  rejectStep(about: 'hypothesis' | 'conclusion' | 'repetition', ...reasons: readonly string[]): void {
    this.recordEvent({ type: 'returned', about, missing: reasons });
    this.recordObjection(about, ...reasons);
  }

  /** Records an investigation round's progress. If steps are being repeated, passes a warning to the next round. */
  recordProgress(progress: Progress): void {
    const warning = getNoProgressWarning(this.state.progress, progress);
    const { objections } = this.state;
    const hasNewInformation = progress.idle === 0;
    this.updateState({
      progress,
      ...(hasNewInformation && { objections: objections?.filter(({ about }) => about !== 'repetition') }),
    });
    if (warning) this.rejectStep('repetition', warning);
  }
}
