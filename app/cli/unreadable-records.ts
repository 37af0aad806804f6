import { formatErrorLine } from '../../src/domain/errors.js';
import type { TicketId } from '../../src/domain/ids.js';
import type { OnUnreadable } from '../../src/evidence/unreadable-record.js';
import { EXIT } from './exit-codes.js';
import type { Screen } from './screen.js';

/** Names each record that was left out and then fails, so that a script does not take the list as complete. */
export async function withUnreadableRecords(
  screen: Screen,
  run: (onUnreadable: OnUnreadable) => Promise<number>,
): Promise<number> {
  const lines = new Map<TicketId, string>();
  const code = await run(({ ticket, error }) => lines.set(ticket, formatErrorLine(error)));
  for (const line of lines.values()) screen.err(line);
  return lines.size > 0 && code === EXIT.ok ? EXIT.failure : code;
}
