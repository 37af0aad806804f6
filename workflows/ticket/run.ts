import { patched, proxySinks, setCurrentDetails, upsertSearchAttributes } from '@temporalio/workflow';
import { formatCause } from '../../src/domain/diagnosis/cause.js';
import type { Evidence } from '../../src/domain/diagnosis/evidence.js';
import { getLeadingHypothesis } from '../../src/domain/diagnosis/hypotheses.js';
import { addObjections, type Objection } from '../../src/domain/diagnosis/objection.js';
import { getNoProgressWarning, type Progress } from '../../src/domain/diagnosis/progress.js';
import { type EvidenceId, evidenceId, type Instant, instant } from '../../src/domain/ids.js';
import type { Violation } from '../../src/domain/monitor/violation.js';
import { isClosed, nextPhase, type OpenPhase, type Transition } from '../../src/domain/ticket/phases.js';
import { getIncidentStart, getTicketTarget, type Ticket } from '../../src/domain/ticket/ticket.js';
import { appendTimelineEvent, type TimelineEventData } from '../../src/domain/ticket/timeline.js';
import type { ScheduledWaitEvent } from '../../src/domain/ticket/waits.js';
import type { StepRef } from '../activity-contract.js';
import { MEMO_KEYS, type NarrativeSinks, type StopSignal, type TicketTimes } from '../contract.js';
import { createMemoWriter } from '../memo.js';
import { buildTicketRow } from '../ticket-row.js';
import { ATTRIBUTES, toSearchKeyword } from '../ticket-start.js';
import { formatTicketDetails } from './details.js';

const { story } = proxySinks<NarrativeSinks>();

/** How a person wants it to go on: ended, or theirs. */
export interface StopRequest extends StopSignal {
  readonly kind: 'abort' | 'close' | 'take';
  /** No further step of a plan begins; the one that runs is let to end. */
  readonly stopsPlan?: true;
}

/**
 * One ticket while it runs. Holds the only mutable reference to its state; every change goes through these few verbs,
 * and everything that happens is told through `happen`.
 */
export class TicketRun {
  /** An abort, a close or a take that has arrived and is not carried out yet. */
  wish: StopRequest | null = null;
  /** It waited for a person already in the run before: everybody whom a long silence calls was told. */
  waitsOn: boolean;
  /** A command may be running. */
  isActing = false;
  /** What happens next if nobody answers; empty while nobody is awaited. */
  ahead: readonly ScheduledWaitEvent[] = [];
  /** Cancels the step that is being carried out; set by the main loop. */
  interrupt: () => void = () => {};
  private allotted: number;
  private awaiting = '';
  private readonly list = createMemoWriter(MEMO_KEYS.ticket);

  constructor(
    private state: Ticket,
    private readonly given: TicketTimes,
  ) {
    this.waitsOn = state.phase === 'escalated';
    // Not the number of them: an id whose look failed for good is never given out again.
    this.allotted = Math.max(0, ...state.evidence.map(({ id }) => Number(id.slice(1))));
  }

  get ticket(): Ticket {
    return this.state;
  }

  /** An agent that acts on a service proves it as that has to be proven. */
  get times(): TicketTimes {
    const { actsOn } = this.state.errand ?? {};
    return actsOn ? { ...this.given, proof: actsOn.proof } : this.given;
  }

  /** Where it acts, for activities that go by the ticket otherwise. */
  get place(): Pick<StepRef, 'subject'> {
    const { actsOn } = this.state.errand ?? {};
    return actsOn ? { subject: actsOn.subject } : {};
  }

  /** The present phase of a ticket that is not closed; the main loop asks only then. */
  get openPhase(): OpenPhase | null {
    return isClosed(this.state.phase) ? null : this.state.phase;
  }

  now(): Instant {
    return instant(Date.now());
  }

  /** Records one event and tells it to whoever listens. */
  happen(happening: TimelineEventData): void {
    const { trail, event } = appendTimelineEvent(this.state.trail, this.now(), happening);
    this.state = { ...this.state, trail };
    story.event(this.state.id, event, getIncidentStart(this.state));
  }

  change(part: Partial<Omit<Ticket, 'phase' | 'trail' | 'id'>>): void {
    this.state = { ...this.state, ...part };
  }

  /** The only writer of the phase. */
  move(why: Transition, because: string): void {
    const from = this.state.phase;
    const to = nextPhase(from, why);
    this.waitsOn = false;
    this.state = { ...this.state, phase: to };
    this.happen({ type: 'moved', from, to, why, because });
    this.show(because);
  }

  /** Makes the Temporal UI tell the present state. */
  show(awaiting: string): void {
    this.awaiting = awaiting;
    const belief = getLeadingHypothesis(this.state.board);
    const target = getTicketTarget(this.state);
    upsertSearchAttributes([
      { key: ATTRIBUTES.phase, value: this.state.phase },
      ...(belief ? [{ key: ATTRIBUTES.cause, value: toSearchKeyword(formatCause(belief.cause)) }] : []),
      ...(target ? [{ key: ATTRIBUTES.target, value: toSearchKeyword(target) }] : []),
    ]);
    setCurrentDetails(formatTicketDetails(this.state, awaiting));
    const row = buildTicketRow(this.state);
    // Each change of `current` writes the memo again, which histories recorded without that field do not expect.
    const isCurrentListed = row.current !== undefined && patched('current-symptom-in-memo');
    this.list(isCurrentListed ? row : { ...row, current: undefined });
  }

  /** Updates the Temporal UI and ticket lists after the symptoms changed. */
  showSymptoms(): void {
    upsertSearchAttributes([{ key: ATTRIBUTES.severity, value: this.state.severity }]);
    this.show(this.awaiting);
  }

  /** Violations that only count what they are about bring the whole of it along, which becomes evidence. */
  takeKept(violations: readonly Violation[]): void {
    const kept = violations.flatMap((violation) => violation.kept ?? []);
    if (kept.length > 0) this.keep('what was told along with it', kept);
  }

  /** Evidence that came without being asked for. */
  keep(why: string, found: readonly Omit<Evidence, 'id'>[]): void {
    const evidence = found.map((each): Evidence => ({ id: this.allot(), ...each }));
    this.change({ evidence: [...this.state.evidence, ...evidence] });
    this.happen({ type: 'looked', why, evidence });
  }

  /** The next evidence id of this ticket. */
  allot(): EvidenceId {
    this.allotted += 1;
    return evidenceId(this.allotted);
  }

  /** Tells the reasoner why something was not carried out. */
  object(about: Objection['about'], ...reasons: readonly string[]): void {
    const { refusals, objections = [] } = this.state;
    const added = reasons.map((words) => ({ about, words }));
    this.change({
      refusals: [...refusals, ...reasons].slice(-10),
      objections: addObjections(objections, added),
    });
  }

  /** The same, for what the trail has to tell, too. */
  sendBack(about: 'hypothesis' | 'conclusion' | 'repetition', ...reasons: readonly string[]): void {
    this.happen({ type: 'returned', about, missing: reasons });
    this.object(about, ...reasons);
  }

  /** Takes what a turn brought; one that goes round in circles is told so. */
  account(progress: Progress): void {
    const warning = getNoProgressWarning(this.state.progress, progress);
    const { objections } = this.state;
    const isNews = progress.idle === 0;
    this.change({ progress, ...(isNews && { objections: objections?.filter(({ about }) => about !== 'repetition') }) });
    if (warning) this.sendBack('repetition', warning);
  }
}
