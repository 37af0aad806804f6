import { type Batch, buildBatch, fitsOneCommand, getBatchKey } from '../src/changes/batch.js';
import type { Batched } from '../src/domain/approval/batch.js';
import type { Step, StepPolicyDecision } from '../src/domain/approval/proposal.js';
import { toCanonicalJson } from '../src/domain/canonical.js';
import { findAction } from '../src/subject/plan.js';
import type { SubjectContext } from './subject-context.js';

export interface BatchCandidate extends Pick<StepPolicyDecision, 'stops'> {
  readonly step: Step;
  readonly owner: Pick<SubjectContext, 'subject' | 'hosts'>;
  /** The owner's cluster state, on which the step was decided. */
  readonly state: unknown;
}

/** Says for each step whether it runs in one command with the step before it. */
export function findBatches(candidates: readonly BatchCandidate[]): readonly boolean[] {
  let batch: readonly Step[] = [];
  return candidates.map((one, at) => {
    const previous = candidates[at - 1];
    const joins = previous !== undefined && canFollow(previous, one) && fitsOneCommand([...batch, one.step]);
    batch = joins ? [...batch, one.step] : [one.step];
    return joins;
  });
}

function canFollow(previous: BatchCandidate, next: BatchCandidate): boolean {
  const key = getKey(previous);
  if (key === null || key !== getKey(next)) return false;
  const { step, owner, state } = next;
  if (step.change) return true;
  return findAction(owner.subject, step.action)?.canFollow?.(state, previous.step.target, step.target) === true;
}

/** A step that may stop a member of any service has no key, so that the facts are read again just before it. */
function getKey({ step, stops, owner }: BatchCandidate): string | null {
  const { call, inverse, action, service = null, affects = [] } = step;
  if (call.kind !== 'shell' || !owner.hosts.has(call.host) || inverse.kind !== 'restore') return null;
  if (stops?.length !== 0 || affects.some(({ effect }) => effect !== 'touches')) return null;
  const kind = step.change ? getBatchKey(step) : action;
  return kind && toCanonicalJson([kind, service, call.host]);
}

/** Returns `null` for a step that runs alone. */
export function findBatch(
  { hosts }: Pick<SubjectContext, 'hosts'>,
  { plan, followers }: Batched & { readonly plan: Step },
  { journal, journalDir }: Record<'journal' | 'journalDir', string>,
): Batch | null {
  if (!followers || plan.call.kind !== 'shell') return null;
  const { host } = plan.call;
  return buildBatch([plan, ...followers], { host, journal, journalDir: hosts.get(host)?.journalDir ?? journalDir });
}
