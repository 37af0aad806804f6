import type { Target } from '../../domain/ids.js';
import { listRootViolations } from '../../domain/monitor/consequences.js';
import type { Violation } from '../../domain/monitor/violation.js';
import type { DiagnosisRule } from '../../subject/diagnosis-rule.js';

/** A matching rule and the target that it would explain. */
export interface RuleMatch<P> {
  readonly rule: DiagnosisRule<P>;
  readonly target: Target;
}

/**
 * Sets a violation's priority to the index of the first diagnosis rule that matches it. Violations with different
 * priorities match different rules, which helps a ticket to distinguish a new fault from a side effect.
 */
export function withPriority<P>(rules: readonly DiagnosisRule<P>[], violation: Violation): Violation {
  const priority = rules.findIndex((rule) => rule.matches([violation]) !== null);
  return priority < 0 ? violation : { ...violation, priority };
}

/**
 * Returns the first rule that matches the violations. Violations that are side effects of others are considered only if
 * no rule matches without them.
 */
export function findMatchingRule<P>(
  rules: readonly DiagnosisRule<P>[],
  violations: readonly Violation[],
): RuleMatch<P> | null {
  for (const symptoms of [listRootViolations(violations), violations])
    for (const rule of rules) {
      const target = rule.matches(symptoms);
      if (target !== null) return { rule, target };
    }
  return null;
}
