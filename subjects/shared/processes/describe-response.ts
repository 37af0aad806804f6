import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { ProcessManager } from './manager.js';
import { describeProcessStatus } from './status.js';

/** Summarises the response to a status or log query in one line. Returns `null` for any other query. */
export function describeProcessResponse(manager: ProcessManager, call: ShellCall, body: string): string | null {
  const answer = manager.parseOutput(call, body);
  if (answer?.kind === 'status')
    return typeof answer.status === 'string' ? answer.status : `${answer.node} ${describeProcessStatus(answer.status)}`;
  return answer?.kind === 'log' ? (answer.end.lines.at(-1) ?? 'the log is empty') : null;
}
