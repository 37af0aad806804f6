import type { Purpose } from '../../src/domain/approval/approval.js';
import { MedicError } from '../../src/domain/errors.js';
import { instant } from '../../src/domain/ids.js';
import { signed } from '../../src/policy/signature.js';
import type { Decision, TicketStatus } from '../../workflows/contract.js';
import { signer } from './identity.js';
import { speaker } from './speaker.js';

/** Who speaks, and whether it is signed. */
export interface SpeakerOptions {
  /** Only where nothing is signed. */
  readonly by?: string;
  /** File of the identity that signs; default: the usual one, if there is one. */
  readonly identity?: string;
  readonly unsigned?: boolean;
}

/** How a person answers. */
export interface AnswerOptions extends SpeakerOptions {
  /** How long it may be acted on, ms. */
  readonly for?: number;
}

export interface Said {
  /** The present proposal. */
  readonly pending: NonNullable<TicketStatus['pending']>;
  readonly said: Omit<Decision, 'by' | 'proposal' | 'basisHash' | 'expiresAt' | 'signature'>;
  /** ms */
  readonly now: number;
}

/** An answer to the present proposal, bound to its basis and its run. Throws as `sayAs`. */
export const answerAs = (options: AnswerOptions, { pending, said, now }: Said): Promise<Decision> =>
  sayAs(options, {
    run: pending.run,
    said: {
      ...said,
      ...{ proposal: pending.proposal.id, basisHash: pending.basisHash },
      expiresAt: holdsUntil(options, { pending, now }),
    },
  });

/** What is said, and what it is about. */
export interface Saying<S> {
  /** Default: a decision. */
  readonly purpose?: Purpose;
  readonly run: string;
  readonly said: S & { readonly expiresAt: string };
}

/**
 * The same with the name of whoever speaks, signed if there is an identity.
 *
 * @throws MedicError `MEDIC_IDENTITY_UNREADABLE`, or `MEDIC_USAGE` when `--by` names somebody else than the identity
 */
export async function sayAs<S extends object>(
  { by, identity: file, unsigned }: SpeakerOptions,
  { purpose, run, said }: Saying<S>,
) {
  const identity = unsigned ? null : await signer(file);
  if (!identity) return { ...said, by: speaker(by) };
  if (by !== undefined && by !== identity.name) throw otherName(by, identity.name);
  return signed({ purpose, run, answer: { ...said, by: identity.name }, key: identity.key });
}

/** What is carried out at once needs no more. */
export const inAWhile = (now: number): string => instant(now + USUAL_MS);

const otherName = (by: string, name: string): MedicError =>
  new MedicError(
    'MEDIC_USAGE',
    `the identity is ${name}'s, so ${by} cannot sign with it`,
    'Pass --unsigned, or leave out --by.',
  );

const USUAL_MS = 15 * 60_000;
/** A little less than the longest that counts, as clocks differ. */
const LONGEST_MS = 23 * 3_600_000;

/** Unless it is said: as long as the proposal waits, since a second person may be needed, and at least a quarter of an hour. */
function holdsUntil({ for: forMs }: AnswerOptions, { pending, now }: Pick<Said, 'pending' | 'now'>): string {
  if (forMs !== undefined) return instant(now + forMs);
  const waitsMs = Date.parse(pending.expiresAt ?? '') - now;
  return instant(now + Math.min(LONGEST_MS, Math.max(USUAL_MS, waitsMs || 0)));
}
