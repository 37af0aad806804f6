import type { Target } from '../../domain/ids.js';
import { listRootViolations } from '../../domain/monitor/consequences.js';
import type { Violation } from '../../domain/monitor/violation.js';
import type { DiagnosisRule } from '../../subject/diagnosis-rule.js';

/** A diagnosis rule that matches the failing health checks, and the node or component to investigate. */
export interface RuleMatch<P> {
  readonly rule: DiagnosisRule<P>;
  readonly target: Target;
}

/**
 * Sets a failing check's priority to the index of the first diagnosis rule that matches it. Medic compares priorities
 * to decide whether a later failure is a new fault or a side effect of the one that it is already handling.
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
