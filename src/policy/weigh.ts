import type { Answer, Approval, Purpose, Said } from '../domain/approval/approval.js';
import type { ErrorCode } from '../domain/errors.js';
import type { Instant } from '../domain/ids.js';
import { type Authority, type Matter, mayDirect, getApprovalRequirement, whyTwo } from './authority.js';
import { isSignedBy } from './signature.js';

/** The context for validating an answer: the approval request, and the identifiers that the answer must match. */
export interface Scales {
  readonly authority: Authority;
  readonly matter: Matter;
  /** The ticket's workflow run in which approval was requested. */
  readonly run: string;
  readonly proposal: string;
  readonly basisHash: string;
  readonly now: Instant;
}

export type Weight = { readonly ok: true } | { readonly ok: false; readonly code: ErrorCode; readonly reason: string };

/** Maximum validity of an approval. A cluster's state cannot be predicted for longer than this. */
const LONGEST_MS = 24 * 3_600_000;

/** Validates an answer. Anyone may reject a proposal, provided that they do not impersonate someone else. */
export function weigh(scales: Scales, answer: Answer): Weight {
  return (
    stale(scales, answer) ??
    forged(scales, answer) ??
    (answer.answer === 'approve' ? (expired(scales, answer) ?? unauthorised(scales, answer)) : null) ?? { ok: true }
  );
}

/** The context for validating a request that permits more activity but is not an approval. */
export interface RequestScales extends Pick<Scales, 'authority' | 'run' | 'now'> {
  readonly purpose: Exclude<Purpose, 'decision'>;
  readonly subject: string;
}

/**
 * Validates a request. If medic.yaml lists people, the request must be signed by one who has a role for the subject.
 */
export function weighRequest(scales: RequestScales, request: Said): Weight {
  const { authority, purpose, subject } = scales;
  if (authority.people.length === 0) return { ok: true };
  if (request.signature === undefined)
    return no('MEDIC_DECIDE_UNSIGNED', `medic.yaml names people, so an ${purpose} on ${subject} has to be signed`);
  return forged(scales, request) ?? expired(scales, request) ?? withoutRole(scales, request) ?? { ok: true };
}

function withoutRole({ authority, purpose, subject }: RequestScales, { by }: Said): Weight | null {
  if (mayDirect(authority, subject).includes(by)) return null;
  return no('MEDIC_DECIDE_NOT_ALLOWED', `no role of ${by} is for ${subject}, so the ${purpose} does not count`);
}

/** Returns the currently valid approvals, keeping the latest from each person. */
export function standing(scales: Scales, approvals: readonly Approval[]): Approval[] {
  const counting = approvals.filter((each) => each.answer === 'approve' && weigh(scales, each).ok);
  return counting.filter((each, i) => !counting.slice(i + 1).some((later) => voice(later) === voice(each)));
}

/**
 * Identifies who gave an answer. All unsigned answers count as one approver, because their authors cannot be verified.
 */
const voice = ({ by, signature }: Answer): string => (signature === undefined ? 'anonymous' : `person ${by}`);

/**
 * Checks whether the valid approvals meet the required number of approvers. An accepted unsigned approval counts as
 * one.
 */
export const isEnough = ({ authority, matter }: Scales, stand: readonly Approval[]): boolean =>
  stand.length >= getApprovalRequirement(authority, matter).people;

function stale({ proposal, basisHash }: Scales, answer: Answer): Weight | null {
  if (answer.proposal === proposal && answer.basisHash === basisHash) return null;
  return no('MEDIC_DECIDE_STALE', 'it names another proposal, or facts that have changed');
}

function forged(
  { authority, run, purpose }: Pick<Scales, 'authority' | 'run'> & { readonly purpose?: Purpose },
  answer: Said,
): Weight | null {
  if (answer.signature === undefined) return null;
  const person = authority.people.find(({ name }) => name === answer.by);
  if (!person) return no('MEDIC_DECIDE_UNKNOWN_PERSON', `medic.yaml names nobody called ${answer.by}`);
  if (isSignedBy({ purpose, run, answer, key: person.key })) return null;
  return no('MEDIC_DECIDE_FORGED', `the signature is not ${answer.by}'s over this answer in this run`);
}

function expired({ now }: Pick<Scales, 'now'>, { expiresAt, signature }: Said): Weight | null {
  if (expiresAt === undefined && signature === undefined) return null;
  const leftMs = Date.parse(expiresAt ?? '') - Date.parse(now);
  if (Number.isNaN(leftMs)) return no('MEDIC_DECIDE_EXPIRED', 'it does not say until when it holds');
  if (leftMs <= 0) return no('MEDIC_DECIDE_EXPIRED', `it held until ${expiresAt}`);
  return leftMs > LONGEST_MS ? no('MEDIC_DECIDE_EXPIRED', 'it would hold for more than 24 h') : null;
}

function unauthorised({ authority, matter }: Scales, answer: Answer): Weight | null {
  if (matter.autonomy === 'observe')
    return no('MEDIC_POLICY_OBSERVE', `${matter.subject} is only observed, so nothing can be approved`);
  const { unsigned, who } = getApprovalRequirement(authority, matter);
  if (unsigned || (answer.signature !== undefined && who.includes(answer.by))) return null;
  const why = whyTwo(matter);
  const what = `${matter.steps.map(getStepName).join(', ')} on ${matter.subject}${why ? `: ${why}, so two people have to approve` : ''}`;
  return answer.signature === undefined
    ? no('MEDIC_DECIDE_UNSIGNED', `in environment ${matter.environment} an unsigned answer is not enough for ${what}`)
    : no('MEDIC_DECIDE_NOT_ALLOWED', `no role of ${answer.by} allows ${what}`);
}

const getStepName = ({ action }: Matter['steps'][number]): string => action ?? 'a command of its own';

const no = (code: ErrorCode, reason: string): Weight => ({ ok: false, code, reason });
