import { canonical } from '../canonical.js';
import type { Instant, ProposalId } from '../ids.js';

/**
 * What somebody says under their name. A message may say more than this; whatever it says is signed with it, so nothing
 * that is added later goes unsigned.
 */
export interface Said {
  readonly by: string;
  /** Until when it may be acted on. What is signed always says so. */
  readonly expiresAt?: Instant;
  /** Ed25519 over `signedText`, 86 letters of base64url. Absent: it is anonymous, whatever `by` says. */
  readonly signature?: string;
}

/** What somebody answers to a proposal. */
export interface Answer extends Said {
  readonly proposal: ProposalId;
  readonly answer: string;
  readonly note: string;
  readonly basisHash: string;
}

/** A yes that counted when it was given. It is weighed again right before each step runs. */
export interface Approval extends Answer {
  readonly expiresAt: Instant;
}

/** Who has to say yes, by the configuration in force when the proposal was judged. */
export interface ApprovalNeed {
  /** Distinct people. Two for what cannot be taken back, and for what cannot be proven harmless. */
  readonly people: 1 | 2;
  /** One unsigned answer is enough. */
  readonly unsigned: boolean;
  /** Names of those whose signed answers count. */
  readonly who: readonly string[];
}

/** Whether those who may answer are enough. */
export const canBeMet = ({ people, unsigned, who }: ApprovalNeed): boolean => unsigned || who.length >= people;

/** `two people, of ana, ben, eva`, `anybody, unsigned too` */
export function tellNeed({ people, unsigned, who }: ApprovalNeed): string {
  if (unsigned) return 'anybody, unsigned too';
  const count = people === 2 ? 'two people' : 'one person';
  if (who.length === 0) return `${count}, and medic.yaml names nobody who may`;
  if (who.length < people) return `${count}, and medic.yaml names only ${who.join(', ')}`;
  return `${count} of ${who.join(', ')}`;
}

/** An answer, or what else lets more happen than policy alone: each is signed as what it is, so that none passes for another. */
export type Purpose = 'decision' | 'amendment' | 'unfreeze' | 'end of maintenance';

/**
 * The text that is signed: all that is said, and what it is said about, so that it counts for nothing else. Of a ticket that is the
 * run in which it asked: another ticket, or the same after a reset, is another.
 */
export const signedText = (purpose: Purpose, run: string, said: Said): string =>
  `medic ${purpose} v1\n${canonical({ ...said, run, signature: undefined })}`;
