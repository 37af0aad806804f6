import type { UnreadableRecord } from '../../src/evidence/unreadable-record.js';
import { computeScore, type Score } from '../score/score.js';
import type { SearchResults, TicketSummary } from './api/schemas.js';
import type { WebDeps } from './deps.js';
import { describeUnreadable, sanitiseListed } from './list-views.js';
import type { SearchQuery } from './search.js';

export interface ScoreView {
  /** Empty for all services. */
  readonly subject: string;
  readonly score: Score;
  /** One page of the unrated tickets. */
  readonly unrated: readonly TicketSummary[];
  readonly nextPage: number | null;
  readonly unreadable: SearchResults['unreadable'];
  readonly unread: number;
}

const UNRATED_PER_PAGE = 10;

export async function readScoreView(deps: WebDeps, { subject = '', page }: SearchQuery): Promise<ScoreView> {
  const damaged: UnreadableRecord[] = [];
  const overview = await deps.overview.readLastKnown();
  const [{ tickets, unreadable, unread }, ratings] = await Promise.all([
    deps.index.read(overview.tickets),
    deps.archive.ratings.list((record) => damaged.push(record)),
  ]);
  const score = computeScore(
    tickets.flatMap(({ scored }) => scored ?? []),
    ratings,
    subject,
  );
  const end = page * UNRATED_PER_PAGE;
  const unrated = score.unrated
    .slice(end - UNRATED_PER_PAGE, end)
    .flatMap((id) => tickets.find(({ listed }) => listed.ticket === id) ?? [])
    .map(({ listed }) => sanitiseListed(listed, deps));
  const nextPage = score.unrated.length > end ? page + 1 : null;
  return {
    subject,
    score,
    unrated,
    nextPage,
    unreadable: describeUnreadable([...unreadable, ...damaged], deps),
    unread,
  };
}
