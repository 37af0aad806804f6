import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import { msBetween } from '../../domain/ids.js';
import { hasActed } from './has-acted.js';
import type { Hypotheses, ScoredCause } from './hypotheses.js';

/**
 * Changes the diagnosis from a crash loop to a dead process if there has been no crash since a person ran `medic retry`
 * to report a fix. Only starting the process again can show whether the fix worked.
 */
export function discountEarlierCrashes<P>(hypotheses: Hypotheses<P>, input: ReasonerInput): Hypotheses<P> {
  const { retry } = input;
  if (!retry || hasActed(input)) return hypotheses;
  const loop = hypotheses.find(({ assessment: { downSince } }) => downSince && msBetween(downSince, retry.at) > 0);
  const dead = hypotheses.find(
    ({ candidate: { cause, repair } }) =>
      repair && cause.class === 'process-dead' && cause.target === loop?.candidate.cause.target,
  );
  if (!loop || !dead) return hypotheses;
  const { target } = loop.candidate.cause;
  const reassess = ({ candidate }: ScoredCause<P>, part: Partial<ScoredCause<P>['assessment']>) => ({
    candidate,
    assessment: { ...loop.assessment, ...part },
  });
  return hypotheses.map((one) => {
    if (one === dead)
      return reassess(one, {
        confidence: 0.8,
        because: `${target} is down, and has not been started since ${retry.by} reported a change`,
      });
    if (one !== loop) return one;
    return reassess(one, {
      status: 'open',
      confidence: 0.2,
      because: `the last crash was before ${retry.by} reported a change, so only another start can show whether ${target} still crashes`,
    });
  });
}
