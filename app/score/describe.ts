import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import { formatAge } from '../../src/domain/text/age.js';
import type { Tally, Timing } from './score.js';

/* The words of the score, which the terminal and the page share. */

const formatShare = (part: number, whole: number): string => (whole === 0 ? '-' : `${part} of ${whole}`);
const formatTiming = ({ medianMs }: Timing): string => (medianMs === null ? '-' : formatAge(medianMs));

export const SCORE_COLUMNS = {
  Tickets: ({ tickets }) => `${tickets}`,
  Right: ({ ratings }) => `${ratings.right}`,
  Partly: ({ ratings }) => `${ratings.partly}`,
  Wrong: ({ ratings }) => `${ratings.wrong}`,
  Unrated: ({ ratings }) => `${ratings.unrated}`,
  'Same fix': ({ tickets, agreement }) => formatShare(agreement.same, tickets - agreement.notCompared),
  'False alarms': ({ endings }) => `${endings.falseAlarm}`,
  Diagnosis: ({ diagnosis }) => formatTiming(diagnosis),
  Recovery: ({ recovery }) => formatTiming(recovery),
  Cost: ({ usd }) => `$${usd.toFixed(2)}`,
} satisfies Record<string, (tally: Tally) => string>;

export const formatCells = (tally: Tally): string[] => Object.values(SCORE_COLUMNS).map((format) => format(tally));

export function getScoreHeadline({ tickets, ratings: { right, unrated } }: Tally): string {
  if (tickets === 0) return 'No closed ticket to score yet';
  if (unrated === tickets) return `${formatCountWithNoun(tickets, 'closed ticket')}, and none is rated yet`;
  return `Right on ${right} of ${formatCountWithNoun(tickets - unrated, 'rated ticket')}, with ${unrated} unrated`;
}

/** Defines each figure, and gives the counts that the tables have no room for. */
export const explainScore = ({
  notCounted,
  endings,
  agreement,
  diagnosis,
  recovery,
}: Tally): Record<string, string> => ({
  Tickets: `Closed tickets. An incident counts more than once if Medic did not link its tickets. Known effects, duplicates and unrated runs of \`medic investigate\` (${notCounted}) add only to the cost.`,
  Outcomes: `${endings.repaired} repaired by Medic and verified, ${endings.afterChange} recovered after another change, ${endings.unchanged} recovered with no change seen, ${formatCountWithNoun(endings.falseAlarm, 'known false alarm')}, ${endings.unknown} unknown.`,
  'Same fix': `Plans that did not run, compared with what people did: ${agreement.same} the same, ${agreement.partly} partly, ${agreement.different} different. This never counts as a verified repair.`,
  'False alarms':
    'Closed as expected behaviour or as a monitoring fault on unchanged nodes, unless a node was stopped, or a fix or a rating says otherwise. A false alarm that a person had to close is not known as one.',
  Diagnosis: `Median time from opening to the final cause, unless rated wrong (${formatCountWithNoun(diagnosis.tickets, 'ticket')}).`,
  Recovery: `Median time from the first failure to passing checks, whoever repaired it (${formatCountWithNoun(recovery.tickets, 'ticket')}).`,
});
