import type { AlertReport } from '../../src/domain/dispatch/alert.js';
import {
  type AlertBook,
  type AlertNews,
  isCount,
  NO_ALERTS,
  newsOf,
  takeAlerts,
} from '../../src/domain/dispatch/alert-book.js';
import type { Violation } from '../../src/domain/monitor/violation.js';
import type { Memory } from '../../src/subject/type.js';
import { inTurns } from '../../src/util/in-turns.js';

export interface AlertBooksOptions {
  /** Where the book of a subject is kept from one start to the next. */
  readonly memory: (subject: string) => Memory;
  /** Other workers write there, too. */
  readonly isShared?: boolean;
  /** Tells the desk; rejects while it cannot be reached. */
  readonly report: (subject: string, news: AlertNews) => Promise<void>;
  /** Keeps all that fires, for a line that only counts it. */
  readonly keep: (lines: readonly string[]) => Promise<Violation['kept']>;
}

/**
 * Takes in what fires and what is over, and tells the desk as much of it as tickets can carry. Reports that come while the desk is
 * being told wait for each other and are told together: a storm costs the desk a few messages. It resolves when the desk
 * knows.
 */
export function createAlertBooks(options: AlertBooksOptions): (report: AlertReport) => Promise<void> {
  const subjects = new Map<string, (report: AlertReport) => Promise<void>>();
  return (report) => {
    const take = subjects.get(report.subject) ?? createBook(report.subject, options);
    subjects.set(report.subject, take);
    return take(report);
  };
}

function createBook(subject: string, options: AlertBooksOptions): (report: AlertReport) => Promise<void> {
  const memory = options.memory(subject);
  const oneByOne = inTurns(1);
  let book: AlertBook | null = null;
  let waiting: AlertReport[] = [];
  let next: Promise<void> | null = null;

  async function takeAll(): Promise<void> {
    const reports = waiting;
    [waiting, next] = [[], null];
    const before = (options.isShared ? null : book) ?? fromMemory(await memory.read());
    const after = reports.reduce(takeAlerts, before);
    // What could not be told is told with the next report: this one comes again.
    book = after;
    const { news, told } = newsOf({ before, after, reports });
    await tell(news, after);
    book = told;
    await memory.write({ firing: [...told.firing], told: [...told.told] });
  }

  async function tell({ active, cleared }: AlertNews, { firing, told }: AlertBook): Promise<void> {
    const withAll = async (one: Violation): Promise<Violation> =>
      isCount(one) && !told.has(one.fingerprint) ? { ...one, kept: await options.keep(linesOf(firing)) } : one;
    const first = { active: await Promise.all(active.map(withAll)), cleared: cleared.slice(0, MOST_CLEARED) };
    if (first.active.length + first.cleared.length > 0) await options.report(subject, first);
    for (let from = MOST_CLEARED; from < cleared.length; from += MOST_CLEARED)
      await options.report(subject, { active: [], cleared: cleared.slice(from, from + MOST_CLEARED) });
  }

  return (report) => {
    waiting.push(report);
    // Not at once: whoever calls in the same moment is taken in, too.
    next ??= Promise.resolve().then(() => oneByOne(takeAll));
    return next;
  };
}

/** A message to a workflow has room for so many names. */
const MOST_CLEARED = 1_000;

const linesOf = (firing: AlertBook['firing']): string[] =>
  [...firing.values()].map(({ violation: { since, severity, target, message }, keys }) =>
    [since, severity, target ?? '-', message, ...(keys.length > 1 ? [`(${keys.length} times)`] : [])].join(' '),
  );

interface KeptBook {
  readonly firing: Iterable<[string, { readonly violation: Violation; readonly keys: readonly string[] }]>;
  readonly told: Iterable<string>;
}

function fromMemory(kept: unknown): AlertBook {
  if (kept === null) return NO_ALERTS;
  const { firing, told } = kept as KeptBook;
  return { firing: new Map(firing), told: new Set(told) };
}
