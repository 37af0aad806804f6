import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import { citeFatalError, getComparison, quoteError, type Responses } from '../../../src/domain/drift/recorded.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Clue } from '../verdicts/assessment.js';
import { findErrorLine, findLastLine } from './log-errors.js';
import { splitNonEmptyLines } from './manager.js';

/** List the journal or container log first, because a log file may end with errors from an earlier run. */
export function quoteExitReason(responses: Responses, node: Target, logQueries: readonly ShellCall[]): Clue {
  // The comparison with the healthy state reads the files that the process had open, which no query may know of.
  const compared = getComparison(responses, node);
  const errors = (compared?.comparison.errors ?? []).filter(
    ({ source }) => source !== 'exit status' && source !== 'journal',
  );
  const fatal = citeFatalError(responses, node);
  if (fatal && errors.some(({ isFatal }) => isFatal)) return fatal;
  const logs = logQueries
    .flatMap((query) => responses.getResponse(query) ?? [])
    .filter(({ evidence }) => evidence.exit === 0);
  const quote = (label: string, find: typeof findErrorLine): Clue | undefined =>
    logs.flatMap(({ body, evidence }) => {
      const line = find(splitNonEmptyLines(body));
      return line === null ? [] : { text: `${label}: ${quoteError(line)}`, id: evidence.id };
    })[0];
  // A comparison that found the process running between two crashes marks no error as fatal.
  const logged = errors.at(-1);
  return (
    quote('its log', findErrorLine) ??
    (logged && { text: `${logged.source}: ${quoteError(logged.text)}`, id: compared?.id ?? null }) ??
    quote('its last log line', findLastLine) ??
    fatal ?? { text: logs.length > 0 ? 'the node logged nothing' : "the node's log could not be read", id: null }
  );
}
