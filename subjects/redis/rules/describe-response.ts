import type { Call } from '../../../src/domain/diagnosis/query.js';
import type { ProcessManager } from '../../shared/processes/manager.js';
import { describeProcessStatus } from '../../shared/processes/status.js';

/** Implements `Subject.describeAnswer` for responses from hosts and Sentinels. Other responses need no summary. */
export const createResponseDescriber =
  (manager: ProcessManager) =>
  (call: Call, body: string): string | null => {
    if (call.kind === 'http') return call.path === '/SENTINEL/MASTERS' ? describeSentinelMasters(body) : null;
    const answer = manager.read(call, body);
    if (answer?.kind === 'status')
      return typeof answer.status === 'string'
        ? answer.status
        : `${answer.node} ${describeProcessStatus(answer.status)}`;
    return answer?.kind === 'log' ? (answer.end.lines.at(-1) ?? 'its log is empty') : null;
  };

/** Summarises `SENTINEL MASTERS`, for example `mymaster is 10.0.1.4:6379 (master, s_down)`. */
function describeSentinelMasters(body: string): string {
  const watched = (JSON.parse(body) as readonly (readonly string[])[]).map((one) => {
    const told = (name: string) => one[one.indexOf(name) + 1] ?? 'unknown';
    return `${told('name')} is ${told('ip')}:${told('port')} (${told('flags')})`;
  });
  return watched.join('; ') || 'not monitoring any primary';
}
