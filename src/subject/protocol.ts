import type { BasisFact, Inverse, StepDraft } from '../domain/approval/proposal.js';
import type { Cause } from '../domain/diagnosis/cause.js';
import type { Evidence } from '../domain/diagnosis/evidence.js';
import type { Expectation, ExpectationKind } from '../domain/diagnosis/expectation.js';
import type { HypothesisStatus } from '../domain/diagnosis/hypothesis.js';
import type { OddSetting } from '../domain/diagnosis/memory.js';
import type { Conclusion } from '../domain/diagnosis/next-step.js';
import type { Call, HttpCall } from '../domain/diagnosis/query.js';
import type { EvidenceId, Target } from '../domain/ids.js';
import type { Verdict } from '../domain/monitor/reading.js';
import type { Check, Violation } from '../domain/monitor/violation.js';
import type { QuorumPicture } from '../policy/quorum-picture.js';
import type { Capacity, CommandRow, HttpRow } from '../policy/row.js';

/**
 * A system under care. Everything Medic needs to know about it is here; a second subject needs no change outside its
 * own folders. `P` is its picture. All members are pure; what touches the world is `SubjectEyes`.
 */
export interface Subject<P> {
  readonly name: string;
  readonly invariants: readonly Invariant<P>[];
  /** The closed list. `other` is not in it. */
  readonly causes: readonly CauseClass<P>[];
  /**
   * Classes of causes whose symptoms look like a lack of capacity elsewhere: before something healthy is restarted, moved or
   * added to, a look must have refuted each of them. Absent: none.
   */
  readonly upstream?: readonly string[];
  readonly actions: readonly Action<P>[];
  readonly commandRows: readonly CommandRow[];
  readonly httpRows: readonly HttpRow[];
  readonly rules: readonly DiagnosisRule<P>[];
  /** Changes with the rules: a turn that was thought with the same ones would be thought the same. */
  readonly rulesVersion: string;
  /** Groups and members for the quorum kernel; needs a picture of tier `placement`. */
  quorum(picture: P): QuorumPicture;
  /**
   * Who a target is (name, id, address, start of its process), for the basis of a ruling: another process under the same
   * name is another target. Facts that change by themselves in a healthy system do not belong here.
   */
  identity(picture: P, target: Target): readonly BasisFact[];
  /**
   * What somebody on call asks first when these violations show, the most telling first; at most eight are asked. A ticket has
   * the answers before its first thought, so that no turn of a model goes into asking for them. Absent: nothing.
   */
  firstLooks?(violations: readonly Violation[], picture: P): readonly Call[];
  /** What in this picture looks wrong and is as it should be. Absent: nothing ever is. */
  expectations?(picture: P): readonly Expectation[];
  /**
   * What playbooks may be told of a target, by name: the `host` on which it runs, its `unit`, its `address`. What is not known is
   * left out. Absent: only its name.
   */
  parametersOf?(picture: P, target: Target): Readonly<Record<string, string>>;
  /** Plans of the installation. Their steps stand among the actions, as `NAME/1`, `NAME/2`. Absent: none. */
  readonly playbooks?: readonly Playbook[];
  /** How its clients are served, in one line, beside what is usual; `null` or absent: nobody tells. */
  clients?(picture: P): string | null;
  /**
   * What somebody may mean who asks about a member that no check finds broken: the rules then look into it as if it were. The first is
   * meant where no word tells. Absent: nothing.
   */
  doubts?(picture: P, target: Target): readonly Doubt[];
  /** What monitoring systems know of its causes. They count where one is connected. Absent: nothing. */
  readonly signs?: readonly Sign[];
  /** Names of the tools beside the service that can be asked like its own APIs. Absent: none. */
  readonly tools?: readonly string[];
  /** How the service tells which of its settings are not as shipped. Absent: it does not. */
  readonly shippedSettings?: ShippedSettings;
  /** Lists the sources that gave no data in this sample, the most important first. */
  missingSources?(picture: P): readonly MissingSource[];
  /** At most 12 lines for the digest, the trail and the screen. */
  summary(picture: P): readonly string[];
  /**
   * What an answer says, in one line, for the digest, the trail and the screen: `tikv-2 exited 137, died`. Asked only for
   * good answers (exit 0, HTTP 2xx). `null` or absent: the answer's first line stands for it.
   */
  describeAnswer?(call: Call, body: string): string | null;
  /**
   * The answer without what clients of the service keep in it, before anybody sees it and it is written down. Absent: its answers hold
   * nothing of that.
   */
  maskAnswer?(call: Call, body: string): string;
  /**
   * What matters in a long answer, in lines of which the first are the most telling; about 1 KiB of it is shown. Asked as
   * `describeAnswer` is. `null` or absent: its first and its last lines stand for it.
   */
  condenseAnswer?(call: Call, body: string): string | null;
  /**
   * Command lines that tell on its hosts how its processes are, as a model is shown them: `labctl inspect NODE`. Asked anew for
   * each thought. Absent: none.
   */
  hostLooks?(): readonly string[];
  /** What a model must know about this kind of system, beyond the runbook of the agent. */
  readonly promptContext: string;
}

/** A source of data that could not be read. */
export interface MissingSource {
  /** For example `the status port of tikv-2`. */
  readonly name: string;
  readonly reason: string;
  /** Medic has no access to the source, as opposed to a source that failed. */
  readonly unavailable: boolean;
}

/** A check, and the words by which people mean it. */
export interface Doubt {
  /** Name of an invariant. */
  readonly invariant: string;
  /** In small letters. Absent: none is needed. */
  readonly words?: readonly string[];
}

/** By what a monitoring system tells a cause. One part of it is enough. */
export interface Sign {
  /** Class of the cause. */
  readonly cause: string;
  /** PromQL with `{{host}}` for the address of the target's host, as it stands in a regular expression. */
  readonly query?: string;
  /** It is there when a value is greater. */
  readonly above?: number;
  /** What the value is, before it: `ms that a write takes:` */
  readonly says: string;
  /** Set when a value within the bound speaks against the cause. */
  readonly refutes?: true;
  /** Names of alerts that say so of an `instance` on that host. */
  readonly alerts?: readonly string[];
}

/** Read-only questions, and what their answers say. */
export interface ShippedSettings {
  readonly asks: readonly HttpCall[];
  /** @param answers - parsed JSON, in the order of `asks` */
  compare(answers: readonly unknown[]): readonly Omit<OddSetting, 'history'>[];
}

/**
 * `vitals`: cheap facts of every sample. `placement`: also who holds what, and what hosts say that are not asked all the time;
 * for tickets only.
 */
export type Tier = 'vitals' | 'placement';

/** The effectful half of a subject. */
export interface SubjectEyes<P> {
  /**
   * Never throws for a silent cluster: gaps are part of the picture.
   *
   * @param proving - it is a sample of the proof that this cause is gone: hosts that can tell nothing of that need not be asked
   */
  observe(tier: Tier, signal?: AbortSignal, proving?: Cause): Promise<P>;
  /** Carries out a read-only or ruled HTTP call; the endpoint comes from the inventory. */
  http(call: Extract<Call, { kind: 'http' }>, signal?: AbortSignal): Promise<HttpAnswer>;
  close(): Promise<void>;
}

/** `status` null: nothing answered, `failure` says why (`connect ECONNREFUSED`, `no answer within 900 ms`). */
export interface HttpAnswer {
  readonly status: number | null;
  readonly body: string;
  readonly failure?: string;
  /** Set when for certain nobody got it: every connection was refused. */
  readonly sent?: false;
  /** Which member answered. */
  readonly node: string | null;
}

export interface Invariant<P> {
  readonly name: string;
  readonly title: string;
  /** `evidence`: shown and given to the reasoner, but files no ticket until it stayed quiet on a loaded, healthy lab. */
  readonly use: 'files' | 'evidence';
  /** Only what somebody orders can break it: no repair of anything else did. */
  readonly ordered?: true;
  /**
   * Medic can do without this check. If its source has never worked, that is a coverage gap. A check without this flag is a core check,
   * which opens a ticket whenever it stays unknown.
   */
  readonly optional?: true;
  /** A violation of this check explains why other checks are unknown, so those open no second ticket. Critical violations always do. */
  readonly explainsUnknown?: true;
  check(picture: P): Check;
}

export interface CauseClass<P> {
  readonly class: string;
  readonly title: string;
  /** Verifies a repair with every source that Medic has access to: the service's API, its ports and its hosts. */
  isGone(picture: P, target: Target): Judged;
}

/** A verdict with its reason, one line. */
export interface Judged {
  readonly verdict: Verdict;
  readonly reason: string;
}

export interface Action<P> {
  readonly name: string;
  /** `start the store tikv-2` */
  describe(target: Target): string;
  /** Classes of causes it cures. */
  readonly cures: readonly string[];
  /** `yes`: it may run. Looked at when judging and again right before running. */
  precondition(picture: P, target: Target): Judged;
  /**
   * Why a person has to decide this time, whatever policy pre-approves; `null`: nothing speaks for that. Absent: never.
   *
   * @param runs - how often Medic did it to this target lately
   */
  askFirst?(picture: P, target: Target, runs: number): string | null;
  /** The picture is there for what the call has to name: ids, old values. The precondition says whether it may run. */
  call(target: Target, picture: P): Call;
  inverse(picture: P, target: Target): Inverse;
  /** Is its effect there? Decides what an interrupted act did. */
  isDone(picture: P, target: Target): Judged;
  readonly timeoutMs: number;
  /** Set when it adds, moves or restarts capacity. */
  readonly capacity?: Capacity;
  /** Set on a step of a playbook. */
  readonly ofPlaybook?: PlaybookStep<P>;
}

/** What a step of a playbook has beside other actions. */
export interface PlaybookStep<P> {
  /** Hash of all that the playbook runs: policy approves just that. */
  readonly sha256: string;
  /** No picture shows its effect: how the command ended tells. */
  readonly endTells: boolean;
  /** It only asks, and is no act. */
  readonly isCheck: boolean;
  /** What it would change, without changing it. */
  preview?(target: Target, picture: P): Call;
}

/** A plan for causes, as a file of the installation has it. */
export interface Playbook extends Omit<Cure, 'steps'> {
  readonly name: string;
  /** Classes of causes. */
  readonly cures: readonly string[];
  readonly steps: number;
  readonly sha256: string;
  /** It comes with Medic, and is used where the catalogue has no cure. One of the people's own goes first. */
  readonly isShipped: boolean;
}

/** How the rules reasoner recognises one kind of trouble. Rules are data and pure functions; the engine is generic. */
export interface DiagnosisRule<P> {
  readonly name: string;
  /** The target it would explain, or `null` when the violations are not its business. */
  matches(violations: readonly Violation[]): Target | null;
  /**
   * Everything that could explain it, the likeliest first; each one can be refuted by its looks. The picture is there
   * for names and ids that the looks need, not for judging.
   */
  suspects(target: Target, picture: P): readonly Suspect<P>[];
}

export interface Suspect<P> {
  readonly cause: Cause;
  readonly claim: string;
  /** Looks that could support or refute it; shared looks are asked once. */
  readonly looks: readonly Call[];
  assess(facts: Facts<P>): Assessment;
  /** The cure, when it turns out to be this; absent: a person has to decide. */
  readonly cure?: Cure;
  /** Somebody needs it as it is for now, so that no playbook ends it either. */
  readonly isNeeded?: boolean;
  /** How the ticket ends when it turns out to be this and nothing is to be repaired. */
  readonly ending?: Ending;
}

export interface Ending {
  readonly conclusion: Conclusion;
  /** Of `expected`: what the picture must be recognised to show. */
  readonly expectation?: ExpectationKind;
  readonly why: string;
}

export interface Cure {
  readonly title: string;
  /** What the suspect's looks would have had to say for it to be something else. */
  readonly wouldHaveRefuted: string;
  readonly effect: string;
  readonly risk: string;
  readonly steps: readonly StepDraft[];
}

export interface Assessment {
  readonly status: HypothesisStatus;
  /** 0 to 1 */
  readonly confidence: number;
  readonly for: readonly EvidenceId[];
  readonly against: readonly EvidenceId[];
  readonly because: string;
  /** Set when time alone will tell (a first heartbeat that is not due yet): look again instead of giving up. */
  readonly tooEarly?: boolean;
  /** Its symptom comes and goes: it may stay away for so long and be back, so that a calm moment proves nothing. */
  readonly returnsWithinMs?: number;
  /**
   * Set on an open one that these signals cannot decide: which look or access would. When nothing is supported, the
   * escalation names every such suspect and what decides.
   */
  readonly decidedBy?: string;
}

/** What a suspect may judge by. */
export interface Facts<P> {
  readonly picture: P;
  /** The evidence id of that picture. */
  readonly pictureId: EvidenceId;
  /** The latest answer to a call of this ticket, with its whole body; `null` when it was not asked yet. */
  answer(call: Call): Answer | null;
}

export interface Answer {
  readonly evidence: Evidence;
  readonly body: string;
}
