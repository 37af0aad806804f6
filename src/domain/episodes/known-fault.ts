import type { Cause } from '../diagnosis/cause.js';
import type { Evidence } from '../diagnosis/evidence.js';
import { getSupportedHypothesis } from '../diagnosis/hypotheses.js';
import type { Probe } from '../diagnosis/probe.js';
import { type Call, isSameQuery } from '../diagnosis/query.js';
import { DIFF_API } from '../drift/comparison.js';
import type { Instant } from '../ids.js';
import { canHintHelp } from '../render/next-commands.js';
import { shortHash } from '../text/short-hash.js';
import { listCurrentEvidence, listCurrentProposals } from '../ticket/retry.js';
import type { Ticket } from '../ticket/ticket.js';
import { getEpisodes } from './episodes.js';
import type { SignComparison } from './signs.js';

/** What a ticket saw when it last diagnosed its fault. The responses themselves are in the evidence store. */
export interface KnownFault {
  readonly errorsFrom: Instant;
  readonly reads: readonly { readonly call: Call; readonly sha256: string; readonly isCited: boolean }[];
  readonly cause: SignComparison['cause'];
  readonly probe?: Probe & { readonly sha256: string };
  /** Set if the rules found the cause, whose failure mode can then test for it. */
  readonly mode?: Cause;
  /** The cause, whoever named it. Without a probe, a failure mode of that name says whether it shows. */
  readonly named?: Cause;
}

const MAX_READS = 12;

/** Checks whether a query is a comparison with the healthy state, or reads a log. */
export function showsSigns(call: Call): boolean {
  if (call.kind === 'shell') return /journalctl|\blogs?\b/.test(call.command);
  return call.api === DIFF_API
    ? !/\?(fact|files)=/.test(call.path)
    : call.api === 'kubernetes' && /\blogs?\b/.test(call.path);
}

export function describeKnownFault(ticket: Ticket): KnownFault {
  const { lastActAt, phase, returned } = ticket;
  const all = listCurrentEvidence(ticket).filter(({ exit }) => exit !== null);
  // Whatever was read after a repair shows the repaired service, unless the ticket had to diagnose it again.
  const isRepaired =
    lastActAt !== null &&
    all.some(({ at }) => at < lastActAt) &&
    (phase === 'resolved' ||
      returned !== undefined ||
      !all.some(({ host, at }) => host === 'picture' && at > lastActAt));
  const evidence = isRepaired ? all.filter(({ at }) => at < lastActAt) : all;
  const listAnswers = (call: Call): readonly Evidence[] =>
    evidence.filter((one) => one.call && isSameQuery(one.call, call));

  const found = getSupportedHypothesis(ticket.hypotheses);
  const facts = found?.facts ?? [];
  const reads = evidence.flatMap(({ id, call, sha256 }) => {
    const answers = call && showsSigns(call) ? listAnswers(call) : [];
    return call && answers.at(-1)?.id === id
      ? { call, sha256, isCited: answers.some((one) => found?.for.includes(one.id)) }
      : [];
  });
  const plan = listCurrentProposals(ticket).at(-1);
  const probe = isRepaired || (plan?.end !== 'ran' && plan?.end !== 'undone') ? plan?.probe : undefined;
  const probed = probe && listAnswers(probe.call).at(-1);
  return {
    errorsFrom: getEpisodes(ticket).investigation.errorsFrom,
    reads: reads.slice(-MAX_READS),
    cause: {
      text: [found?.claim, ...facts.flatMap(({ text, quote }) => [text, quote])].join('\n'),
      quotes: facts.flatMap(({ quote }) => quote || []),
    },
    probe: probe && probed && { ...probe, sha256: probed.sha256 },
    mode: found && !found.cause.service && !canHintHelp(ticket) ? found.cause : undefined,
    named: found && !found.cause.service ? found.cause : undefined,
  };
}

/** A test of the cause holds until the diagnosis changes, a step runs or a symptom clears. `null` without a cause to test. */
export function getCauseTestKey({ episodes, hypotheses, proposals, lastActAt, cleared }: Ticket): string | null {
  const found = getSupportedHypothesis(hypotheses);
  if (!episodes || !found) return null;
  return shortHash(JSON.stringify([found.cause, proposals.length, lastActAt, cleared.at(-1)?.at]));
}

/** Once its symptoms are gone, a ticket tests whether their cause is gone too. */
export function isCauseTestDue(ticket: Ticket): boolean {
  const key = ticket.violations.length === 0 && getCauseTestKey(ticket);
  return Boolean(key) && ticket.episodes?.causeTest?.key !== key;
}

/** True if the symptoms are gone, but the probe or the failure mode showed their cause when it was last asked. */
export function isCauseShown(ticket: Ticket): boolean {
  const { key, isShown = false } = ticket.episodes?.causeTest ?? {};
  return isShown && ticket.violations.length === 0 && key === getCauseTestKey(ticket);
}

export const mayCauseStand = (ticket: Ticket): boolean => isCauseTestDue(ticket) || isCauseShown(ticket);
