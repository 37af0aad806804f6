import type { NamedAlternative } from '../../domain/approval/proposal.js';
import { causeName } from '../../domain/diagnosis/cause.js';
import type { Digest, PastProposal } from '../../domain/diagnosis/digest.js';
import type { NextStep } from '../../domain/diagnosis/next-step.js';
import { callBytes } from '../../domain/diagnosis/query.js';
import { between, type EvidenceId, type Target } from '../../domain/ids.js';
import type { Cure, Ending, Playbook } from '../../subject/protocol.js';
import type { Board, Judged } from './board.js';
import { hasTurnsToSpare, lookAgain } from './looks.js';

export interface Decision<P> {
  readonly digest: Digest;
  readonly board: Board<P>;
  /** What the rule was followed for. */
  readonly target: Target;
  /** Of the installation. */
  readonly playbooks: readonly Playbook[];
}

/** Two explanations nearer than this are not told apart. */
export const TELLS_APART = 0.15;
/** So often a plan may fail to be carried out, or to be accepted, before a person is asked. */
const PATIENCE = 3;

/** What follows from the board when everything was looked at. */
export function decide<P>({ digest, board, target, playbooks }: Decision<P>): NextStep {
  const standing = byConfidence(board.filter(({ assessment }) => assessment.status === 'supported'));
  const [leading, rival] = standing;
  if (!leading) return withoutCause({ digest, board, target });
  if (rival && leading.assessment.confidence - rival.assessment.confidence < TELLS_APART)
    return escalate(`${nameOf(leading)} and ${nameOf(rival)} cannot be told apart`);
  const { ending } = leading.suspect;
  const cure = cureOf(leading, playbooks);
  if (ending) return conclude({ digest, leading, ending });
  if (!cure) return escalate(`${nameOf(leading)}: ${leading.assessment.because}. The catalogue has no repair for it`);
  const obstacle = obstacleOf(digest, leading);
  if (obstacle) return escalate(`${nameOf(leading)}: ${obstacle}`);
  return askWhatWasMissing(digest, board) ?? propose({ digest, board, leading, cure });
}

/** Kernels and clients tell means of ten seconds: for so long they hide a trouble that has begun, and show one that is over. */
const MEASURED_AFTER_MS = 12_000;

function withoutCause<P>({ digest, board, target }: Omit<Decision<P>, 'playbooks'>): NextStep {
  const undecided = undecidedWords(board);
  if (undecided) return escalate(undecided);
  const why = `nothing explains what is wrong with ${target}`;
  const ages = digest.violations.map(({ since }) => between(since, digest.at));
  const forMs = MEASURED_AFTER_MS - Math.max(0, ...ages);
  const isEarly = ages.length > 0 && forMs > 0 && hasTurnsToSpare(digest);
  return isEarly ? { kind: 'wait', why: `${why} yet, which began seconds ago`, forMs } : escalate(why);
}

/** What a plan came back for may have changed since it was asked, and is asked again before the plan is proposed again. */
function askWhatWasMissing<P>(digest: Digest, board: Board<P>): NextStep | null {
  const { end, note } = digest.proposals.at(-1) ?? {};
  const doubt = board.find((one) => one.assessment.status === 'open' && note?.includes(nameOf(one)));
  if (end !== 'returned' || !doubt || isFresh(digest, doubt)) return null;
  return lookAgain(digest, doubt.suspect, `a plan came back for it: ${doubt.suspect.claim}`);
}

/** It was asked in the turn before this one. */
function isFresh<P>({ evidence, picture }: Digest, { suspect }: Judged<P>): boolean {
  const calls = new Set(suspect.looks.map(callBytes));
  const answer = evidence.findLastIndex(({ call }) => call !== null && calls.has(callBytes(call)));
  const before = evidence.findLastIndex(({ id, call }) => call === null && id !== picture.evidence);
  return answer > before;
}

/** The plan of the people goes before that of the catalogue; where neither has one, a playbook that comes with Medic may. */
function cureOf<P>({ suspect }: Judged<P>, playbooks: readonly Playbook[]): Cure | undefined {
  const { cause, cure, isNeeded } = suspect;
  if (isNeeded) return undefined;
  const made = playbooks.filter(({ cures }) => cures.includes(cause.class));
  const playbook = made.find(({ isShipped }) => !isShipped) ?? (cure ? undefined : made[0]);
  if (!playbook) return cure;
  const { name, title, wouldHaveRefuted, effect, risk } = playbook;
  const steps = [{ kind: 'action', action: name, target: cause.target } as const];
  return { title: `${title} (playbook ${name}) on ${cause.target}`, wouldHaveRefuted, effect, risk, steps };
}

interface Proposing<P> extends Pick<Decision<P>, 'digest' | 'board'> {
  readonly leading: Judged<P>;
  readonly cure: Cure;
}

/** Names the look that could have gone the other way and the alternative that was weighed; without them it is a guess. */
function propose<P>({ digest, board, leading, cure }: Proposing<P>): NextStep {
  const test = testOf(digest, leading);
  const alternative = alternativeOf(board, leading);
  if (!test || !alternative) {
    const lack = test ? 'nothing else was weighed against it' : 'no query that could have refuted it was answered';
    return escalate(`${nameOf(leading)}: ${leading.assessment.because}, but ${lack}`);
  }
  const { wouldHaveRefuted, ...plan } = cure;
  const { suspect, assessment } = leading;
  const grounds = { evidence: assessment.for, test: { evidence: test, wouldHaveRefuted }, alternative };
  return { kind: 'propose', proposal: { ...plan, cause: suspect.cause, ...grounds } };
}

/** The first answered look that the assessment weighs. */
function testOf<P>({ evidence }: Digest, { assessment }: Judged<P>): EvidenceId | null {
  const looks = new Set(evidence.filter(({ call, exit }) => call !== null && exit !== null).map(({ id }) => id));
  return [...assessment.for, ...assessment.against].find((id) => looks.has(id)) ?? null;
}

/** The likeliest other suspect for which evidence was weighed. */
function alternativeOf<P>(board: Board<P>, leading: Judged<P>): NamedAlternative | null {
  const weighed = board.filter(
    (other) => other !== leading && other.assessment.for.length + other.assessment.against.length > 0,
  );
  const [other] = byConfidence(weighed);
  return other ? { cause: other.suspect.cause, why: `${other.assessment.status}, ${other.assessment.because}` } : null;
}

interface Concluding<P> {
  readonly digest: Digest;
  readonly leading: Judged<P>;
  readonly ending: Ending;
}

/** What the fresh picture does not show (any more) is looked at again: it will not be accepted as expected. */
function conclude<P>({ digest, leading, ending }: Concluding<P>): NextStep {
  const { suspect, assessment } = leading;
  const { conclusion, expectation, why } = ending;
  const isSeen = digest.expected.some(({ kind, target }) => kind === expectation && target === suspect.cause.target);
  if (timesSentBack(digest) >= PATIENCE)
    return escalate(`${nameOf(leading)}: its end was not accepted: ${digest.refusals.at(-1) ?? ''}`);
  if (conclusion === 'expected' && !isSeen) {
    const words = `${assessment.because}, which the cluster state does not show`;
    return lookAgain(digest, suspect, words) ?? escalate(`${nameOf(leading)}: ${words}`);
  }
  return {
    kind: 'conclude',
    conclusion,
    ...(expectation ? { expectation } : {}),
    why: `${why} (${assessment.because})`,
    evidence: assessment.for,
  };
}

/** Why the cure is not to be proposed (again). */
function obstacleOf<P>(digest: Digest, { suspect: { cause } }: Judged<P>): string | null {
  const tried = digest.proposals.filter((past) => causeName(past.cause) === causeName(cause));
  const settled = tried.map(whyNotAgain).find((why) => why !== null);
  if (settled) return settled;
  const unrun = tried.filter(({ end }) => end === 'not-run');
  if (unrun.length >= PATIENCE) return `its repair could not be run ${PATIENCE} times (${unrun.at(-1)?.note ?? ''})`;
  const unanswered = tried.filter(({ end }) => end === 'expired');
  if (unanswered.length >= PATIENCE)
    return `its repair was proposed ${PATIENCE} times, and nothing came of it (${unanswered.at(-1)?.note ?? ''})`;
  const isAccepted = timesSentBack(digest) - unanswered.length < PATIENCE;
  return isAccepted ? null : `its repair was not accepted: ${digest.refusals.at(-1) ?? ''}`;
}

/** What became of a proposal and speaks against the same again. That nobody answered, or wanted it otherwise, says nothing of it. */
function whyNotAgain({ number, by, end, note }: PastProposal): string | null {
  const said = note === '' ? '' : ` (${note})`;
  switch (end) {
    case 'ran':
      return `proposal #${number} was carried out${said}, and it has not helped`;
    case 'undone':
      return `proposal #${number} was carried out and taken back${said}`;
    case 'refused':
      return by === undefined ? `proposal #${number} was refused${said}` : null;
    case 'denied':
      return `proposal #${number} was denied${said}`;
    // What it lacked may be known by now.
    case 'returned':
    case 'expired':
    case 'amended':
    case 'not-run':
    case null:
      return null;
  }
}

const timesSentBack = ({ sentBack, refusals }: Digest): number => sentBack ?? refusals.length;

/** Its hypotheses say what was ruled out, and what is open. */
const escalate = (why: string): NextStep => ({ kind: 'escalate', why });

/** What these signals cannot separate, and what would; `null` when no suspect is left that more access could decide. */
function undecidedWords<P>(board: Board<P>): string | null {
  const left = board.filter(({ assessment }) => assessment.status === 'open' && assessment.decidedBy);
  const deciders = [...new Set(left.flatMap(({ assessment }) => assessment.decidedBy ?? []))];
  const names = left.map(nameOf);
  if (names.length === 0) return null;
  const what = names.length === 1 ? `${names[0]} is possible, not shown` : `cannot tell between ${joined(names)}`;
  return `${what}. What would decide: ${deciders.join('; ')}`;
}

const joined = (names: readonly string[]): string => `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;

const nameOf = <P>({ suspect }: Judged<P>): string => causeName(suspect.cause);

function byConfidence<P>(list: readonly Judged<P>[]): readonly Judged<P>[] {
  return [...list].sort((a, b) => b.assessment.confidence - a.assessment.confidence);
}
