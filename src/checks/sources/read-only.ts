import type { Call } from '../../domain/diagnosis/query.js';
import { type ClassificationRules, type ClassifiedPart, classify } from '../../policy/classify.js';

export interface Objection {
  readonly reason: string;
  /** True if the only problem is that the call is not provably read-only, so `readOnly: true` would allow it. */
  readonly canBeVouchedFor: boolean;
}

/**
 * Checks that a data source's command or request is read-only, by the same rules as for the language model's commands.
 * Setting `readOnly: true` on a source relaxes only this check, and never lets the model run more.
 *
 * @returns `null` if the call is allowed.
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
