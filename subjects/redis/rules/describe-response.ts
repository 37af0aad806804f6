import type { Call } from '../../../src/domain/diagnosis/query.js';
import { describeProcessResponse } from '../../shared/processes/describe-response.js';
import type { ProcessManager } from '../../shared/processes/manager.js';

/** Creates a function that summarises the output of a host query or of `SENTINEL MASTERS`. */
export const createResponseDescriber =
  (manager: ProcessManager) =>
  (call: Call, body: string): string | null => {
    if (call.kind === 'http') return call.path === '/SENTINEL/MASTERS' ? describeSentinelMasters(body) : null;
    return describeProcessResponse(manager, call, body);
  };

/** Summarises `SENTINEL MASTERS`, for example `mymaster is 10.0.1.4:6379 (master, s_down)`. */
function describeSentinelMasters(body: string): string {
  const watched = (JSON.parse(body) as readonly (readonly string[])[]).map((one) => {
    const getField = (name: string) => one[one.indexOf(name) + 1] ?? 'unknown';
    return `${getField('name')} is ${getField('ip')}:${getField('port')} (${getField('flags')})`;
  });
  return watched.join('; ') || 'the Sentinel is not monitoring any primary';
}
