import type { Call } from '../../domain/diagnosis/query.js';
import { restrictedQuery } from '../classifier.js';
import { type Classification, type ClassificationRules, classify } from '../classify.js';
import { redirectKubectl } from '../kubectl.js';
import { planFilters } from './plan.js';

/**
 * Classifies a call whose text a model may have chosen. A read needs approval if one of its filters could see text that
 * has not been redacted.
 *
 * @param runsAs - A `query` has its sources redacted first. A `step` of a plan runs exactly as written.
 */
export function classifyChosenCall(call: Call, rules: ClassificationRules, runsAs: 'query' | 'step'): Classification {
  const sent = runsAs === 'query' ? redirectKubectl(call, rules.toolApis, rules.hosts) : call;
  const found = classify(sent, rules);
  if (call.kind !== 'shell') return found;
  if (sent !== call) return { ...found, parts: found.parts.map((part) => ({ ...part, text: call.command })) };
  if (found.worst.kind !== 'read') return found;
  const plan = planFilters(call.command);
  if (plan.kind === 'direct' || (plan.kind === 'staged' && runsAs === 'query')) return found;
  const worst = restrictedQuery(
    plan.kind === 'staged'
      ? 'its filters may reveal secrets, because they see text that has not been redacted'
      : `it may reveal secrets, because ${plan.why}`,
  );
  return { ...found, worst, parts: [...found.parts, { text: call.command, class: worst, code: null }] };
}
