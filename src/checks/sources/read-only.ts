import type { Call } from '../../domain/diagnosis/query.js';
import { type ClassificationRules, type ClassifiedPart, classify } from '../../policy/classify.js';

/** The reason that a source may not send a call. */
export interface Objection {
  readonly reason: string;
  /** True if Medic only lacks proof that the call is read-only, so that `readOnly: true` would allow it. */
  readonly canBeVouchedFor: boolean;
}

/**
 * Checks a source's call with the classifier that checks a model's queries. Vouching affects only this function, so it
 * never widens what a model may run.
 *
 * @returns `null` if the call may be sent.
 */
export function findObjection(call: Call, rules: ClassificationRules, isVouchedFor: boolean): Objection | null {
  const objections = classify(call, rules).parts.flatMap(toObjections);
  return objections.find(({ canBeVouchedFor }) => !canBeVouchedFor) ?? (isVouchedFor ? null : (objections[0] ?? null));
}

function toObjections({ text, class: verdict }: ClassifiedPart): Objection[] {
  if (verdict.kind === 'read') return [];
  if (verdict.kind !== 'mutate')
    return [{ reason: `\`${text}\` is refused: ${verdict.reason}`, canBeVouchedFor: false }];
  if (verdict.query === undefined && !verdict.influence.unknown)
    return [{ reason: `\`${text}\` changes the system`, canBeVouchedFor: false }];
  const detail = verdict.query === undefined ? '' : ` (${verdict.query})`;
  return [{ reason: `Medic cannot prove that \`${text}\` is read-only${detail}`, canBeVouchedFor: true }];
}
