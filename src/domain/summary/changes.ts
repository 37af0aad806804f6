import { describeChange, describeLead, describeOmitted } from '../change-log/describe.js';
import type { LoggedChangeKind } from '../change-log/logged-change.js';
import type { Instant } from '../ids.js';
import { formatUtcTime } from '../render/format-time.js';
import type { Ticket } from '../ticket/ticket.js';

/** A ticket's recent and related changes. They are leads, and their text is untrusted. */
export interface ChangesSummary {
  /** Newest first. */
  readonly list: readonly ShownChange[];
  readonly omitted: number;
  /** Set if `omitted` is a minimum. */
  readonly isCut?: true;
  /** Why changes may be missing. */
  readonly gap: string | null;
}

export interface ShownChange {
  readonly at: Instant;
  /** Relative to the symptom, such as `3 min before`. */
  readonly lead: string;
  readonly kind: LoggedChangeKind;
  readonly text: string;
  readonly service: string | null;
  readonly revision: string | null;
  readonly url: string | null;
  /** True for the closest leads, which a short screen keeps. */
  readonly isMain: boolean;
}

const MAX_MAIN = 4;

/** Returns `null` if there is nothing to say. An empty log does not show that nothing changed. */
export function summariseChanges({ changes, openedAt }: Ticket): ChangesSummary | null {
  if (!changes || (changes.list.length === 0 && changes.gap === undefined)) return null;
  const { omitted, isCut, gap = null, symptomAt = openedAt } = changes;
  const list = changes.list.map(
    (change, rank): ShownChange => ({
      at: change.at,
      lead: describeLead(change, symptomAt),
      kind: change.kind,
      text: describeChange(change),
      service: change.service ?? null,
      revision: change.revision ?? null,
      url: change.url && /^https?:\/\/\S+$/.test(change.url) ? change.url : null,
      isMain: rank < MAX_MAIN,
    }),
  );
  return { list: list.sort((a, b) => b.at.localeCompare(a.at)), omitted, ...(isCut && { isCut }), gap };
}

/** Says what a screen that shows `shown` lines leaves out, and what could not be read. */
export const listChangeNotes = ({ list, omitted, isCut, gap }: ChangesSummary, shown = list.length): string[] =>
  [describeOmitted({ omitted: omitted + list.length - shown, isCut }), gap && `Not all known: ${gap}`].flatMap(
    (note) => note ?? [],
  );

/** A longer address would fill a short screen. */
const MAX_SHORT_URL = 120;

/** Returns the lines of a text screen. A change's address ends its line. */
export function formatChanges(changes: ChangesSummary | null, now?: Instant, showsAll = false): string[] {
  if (!changes) return [];
  const shown = changes.list.filter(({ isMain }) => isMain || showsAll);
  const lines = shown.map(({ at, lead, text, url }) => {
    const address = url && (showsAll || url.length <= MAX_SHORT_URL) ? ` ${url}` : '';
    return `${formatUtcTime(at, now)} (${lead})  ${text}${address}`;
  });
  return [...lines, ...listChangeNotes(changes, shown.length)];
}
