import type { Severity } from '../monitor/violation.js';
import type { Labels } from './alert-labels.js';

/** The team's own words, from `alerts.severities`. They override the usual ones. */
export type SeverityWords = Readonly<Record<string, Severity>>;

/** The lowest levels of a scale still report a fault, so they are not `info`, which opens no ticket. */
const USUAL_WORDS: readonly (readonly [Severity, RegExp])[] = [
  ['critical', /^(crit(ical)?|emerg(ency)?|fatal|disaster|panic|page|urgent|blocker|highest|(s|p|sev(erity)?)[01])$/],
  ['high', /^(err(or)?|high|major|severe|(s|p|sev(erity)?)2)$/],
  ['medium', /^(warn(ing)?|medium|moderate|average|normal|minor|low(est)?|notice|ticket|(s|p|sev(erity)?)[3-5])$/],
  ['info', /^(info(rmation(al)?)?|none|debug)$/],
];
const MAX_LISTED = 5;

const normalize = (word: string): string => word.toLowerCase().replace(/[\s_:-]/g, '');

const listWords = (labels: Labels): string[] =>
  ['severity', 'Severity', 'level', 'priority'].flatMap((name) => labels[name] || []);

function findSeverity(labels: Labels, own: SeverityWords = {}): Severity | undefined {
  const word = normalize(listWords(labels)[0] ?? '');
  const mapped = Object.entries(own).find(([name]) => normalize(name) === word);
  return mapped?.[1] ?? USUAL_WORDS.find(([, words]) => words.test(word))?.[0];
}

export const readSeverity = (labels: Labels, own?: SeverityWords): Severity => findSeverity(labels, own) ?? 'medium';

/** Returns a warning, or `null` if every severity is understood. */
export function describeUnknownSeverities(
  alerts: readonly { readonly labels: Labels }[],
  own?: SeverityWords,
): string | null {
  const unknown = new Set(
    alerts.flatMap(({ labels }) => (findSeverity(labels, own) ? [] : listWords(labels).slice(0, 1))),
  );
  if (unknown.size === 0) return null;
  const words = [...unknown].slice(0, MAX_LISTED).join(', ');
  return `unknown severities count as medium: ${words}. Map them under \`alerts.severities\` in medic.yaml.`;
}
