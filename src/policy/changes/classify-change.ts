import type { Step } from '../../domain/approval/proposal.js';
import type { PreparedChange } from '../../domain/changes/prepared.js';
import type { Target } from '../../domain/ids.js';
import type { Influence } from '../classifier.js';
import { type ClassificationRules, classify } from '../classify.js';
import type { QuorumState } from '../quorum-state.js';
import { listDisruptedMembers } from './disruption.js';
import { checkHostChange } from './guard.js';
import { type Refusal, reject } from './refusal.js';

/** What policy needs to know about a typed change besides the change itself. */
export interface ChangeFacts {
  /** True if the step's calls are exactly those that Medic derives from the change. */
  readonly isDerived: boolean;
  /** The nodes on the change's host. */
  readonly neighbours: readonly Target[];
  /** For a lab, the only directories that may be changed. */
  readonly confinedTo?: readonly string[];
  /** The subject's reason why the node must not be started, or `null`. */
  readonly startObjection: string | null;
}

export interface ChangeClass {
  readonly refusal: Refusal | null;
  readonly influence: Influence;
}

interface ChangeContext {
  readonly facts: ChangeFacts | undefined;
  readonly rules: ClassificationRules;
  readonly quorum: QuorumState;
}

/** Judges a typed change by its kind and fields. Its script is never parsed. */
export function classifyChange(
  step: Step,
  prepared: PreparedChange,
  { facts, rules, quorum }: ChangeContext,
): ChangeClass {
  const { change, site } = prepared;
  const { target } = step;
  const harmless: Influence = { touches: [target], takesAway: [] };
  if (!facts?.isDerived) {
    const reason = 'the command is not the one that Medic derives from the change';
    return { refusal: { code: 'MEDIC_POLICY_FORBIDDEN', reason }, influence: harmless };
  }
  if (!site) {
    const { worst, code } = classify(step.call, rules);
    return {
      refusal: code && 'reason' in worst ? { code, reason: worst.reason } : null,
      influence: { ...harmless, takesAway: worst.kind === 'mutate' ? worst.influence.takesAway : [] },
    };
  }
  const neighbours = facts.neighbours.filter((node) => !quorum.members.find(({ id }) => id === node)?.isDown);
  const takesAway = listDisruptedMembers(prepared, { target, neighbours });
  return {
    refusal:
      checkHostChange(change, site, { self: rules.self, confinedTo: facts.confinedTo }) ??
      (facts.startObjection === null ? null : reject(facts.startObjection)),
    influence: { touches: [...new Set([site.unit?.member ?? target, ...takesAway])], takesAway },
  };
}
