import { hasCard } from '../src/domain/approval/proposal.js';
import { MedicError } from '../src/domain/errors.js';
import { type Instant, instant, getTicketSubject } from '../src/domain/ids.js';
import { getApprovalRequirement } from '../src/policy/authority.js';
import { isEnough, type Scales, standing, type Weight, weigh, weighRequest } from '../src/policy/weigh.js';
import type { Authorisation, AuthoriseActivities, AuthoriseInput } from '../workflows/activity-contract.js';
import { loadApprovalRequest, type PolicyDecisionDeps } from './ruling.js';
import { currentRun } from './run-id.js';

export type AuthoriseDeps = Pick<PolicyDecisionDeps, 'policy' | 'authority' | 'now'>;

/**
 * Reason for repeating a request from an older Medic, whose approvals covered the commands but not all the facts shown
 * with them.
 */
const OLD_CARD =
  'an older version of Medic asked this, and a yes to it does not cover all that the card shows: it is asked anew';

/** Validity period of an approval that has no expiry time. */
const UNSAID_MS = 15 * 60_000;

/**
 * Creates the activities that validate an answer against the current configuration. `act` validates it again just
 * before each step.
 */
export function createAuthorise(deps: AuthoriseDeps): AuthoriseActivities {
  return {
    async authorise(input): Promise<Authorisation> {
      if (input.run !== undefined && input.run !== currentRun())
        return { kind: 'reset', reason: 'the ticket was reset since it asked' };
      if (input.decision.answer === 'approve' && !hasCard(input.basis ?? []))
        return { kind: 'reset', reason: OLD_CARD };
      return orRefused(async () => weighed(input, await loadApprovalContext(deps, input)));
    },
    authoriseRequest: ({ request, ...about }) =>
      orRefused(async () => {
        const authority = await deps.authority();
        const weight = weighRequest({ ...about, authority, now: instant(deps.now()) }, request);
        if (!weight.ok) return refused(weight);
        return { kind: 'counts', signed: authority.people.length > 0 };
      }),
  };
}

/** Converts a `MedicError` to a refusal, so that no answer is accepted while medic.yaml is invalid. */
async function orRefused<T>(weighing: () => Promise<T>): Promise<T | Extract<Authorisation, { kind: 'refused' }>> {
  try {
    return await weighing();
  } catch (error) {
    if (!(error instanceof MedicError)) throw error;
    return { kind: 'refused', code: error.code, reason: error.message };
  }
}

const refused = ({ code, reason }: Extract<Weight, { ok: false }>) => ({ kind: 'refused', code, reason }) as const;

async function loadApprovalContext(deps: AuthoriseDeps, input: AuthoriseInput): Promise<Scales> {
  const { proposal, ruling, basisHash } = input;
  const { authority, matter } = await loadApprovalRequest(deps, {
    subject: getTicketSubject(input.ticket),
    ruling,
    steps: proposal.steps,
  });
  return { authority, matter, run: currentRun(), proposal: proposal.id, basisHash, now: instant(deps.now()) };
}

function weighed({ decision, approvals }: AuthoriseInput, scales: Scales): Authorisation {
  const weight = weigh(scales, decision);
  if (!weight.ok) return refused(weight);
  if (decision.answer === 'deny') return { kind: 'counts', approvals: [] };
  const stand = standing(scales, [...approvals, { ...decision, expiresAt: decision.expiresAt ?? until(scales) }]);
  if (isEnough(scales, stand)) return { kind: 'counts', approvals: stand };
  return { kind: 'more', approvals: stand, need: getApprovalRequirement(scales.authority, scales.matter) };
}

const until = ({ now }: Scales): Instant => instant(Date.parse(now) + UNSAID_MS);
