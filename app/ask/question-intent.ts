import { splitWords } from './assumed-violations.js';

/**
 * The intent of a question, inferred from its keywords.
 *
 * - `disruption`: whether nodes can be taken out of service.
 * - `health`: whether something is wrong, and why.
 * - `other`: anything else, which only a model can answer.
 */
export type Intent = 'disruption' | 'health' | 'other';

const anyOf = (...patterns: readonly string[]): RegExp => new RegExp(`\\b(?:${patterns.join('|')})\\b`, 'i');

const DISRUPTION = anyOf(
  '(?:restart|reboot|stop|kill|drain|patch|evict|unplug|decommission)(?:s|p?ing|p?ed)?',
  '(?:upgrad|downgrad|updat|bounc|cycl|remov|replac|terminat|paus|reimag|los)(?:e|es|ing|ed)',
  '(?:take|takes|taking|taken|bring|bringing|shut|shutting|power|turn|switch|goes|go)\\b.*\\b(?:down|off|offline|out)',
  'shutdown|poweroff|halt|maintenance|scale[ -]in',
);

const PERMISSION_QUESTION_PATTERN = anyOf(
  '(?:un)?safe|safely|ready|allowed|risky|survive|tolerate|afford|if|(?:can|could|may|should|shall) (?:i|we)|(?:ok|okay|fine|good) to',
);

/**
 * Matches questions about what happened or is happening, such as "why did tikv-1 restart?" and "is tikv-1 stopped?".
 * Does not match questions about a planned action, such as "is it safe to restart tikv-1?".
 */
const EVENT_QUESTION_PATTERN =
  /^\W*(?:why|who|when did|what (?:happened|made|caused)|did|has|have|was|were|is(?! it| \w+ing\b)|are)\b/i;

const QUANTITY_QUESTION_PATTERN = anyOf('how (?:many|much|long|often|big|old)', 'most|least|fewest|version');

const HEALTH = anyOf(
  'why|wrong|happen(?:ed|ing)|going on|matter|cause|explain|check|diagnose|investigate|how (?:is|are)',
  'ok|okay|all right|alright|fine|well|(?:un)?healthy|health|status|state|up|alive|running|working|responding',
  'down|dead|died?|broken|slow|stuck|frozen|full|lag(?:ging)?|(?:fail|crash|restart|stop)\\w*',
  '(?:problem|issue|error|incident|ticket)s?|trouble',
);

export function classifyQuestion(text: string): Intent {
  if (DISRUPTION.test(text) && (PERMISSION_QUESTION_PATTERN.test(text) || !EVENT_QUESTION_PATTERN.test(text)))
    return 'disruption';
  if (QUANTITY_QUESTION_PATTERN.test(text)) return 'other';
  const isBareName = splitWords(text).length === 1 && /\d/.test(text);
  return isBareName || HEALTH.test(text) ? 'health' : 'other';
}
