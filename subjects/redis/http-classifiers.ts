import type { HttpCall } from '../../src/domain/diagnosis/query.js';
import type { CommandClass, HttpClassifier } from '../../src/policy/classifier.js';
import { classifyRedisCommand, parseCommandPath } from './commands.js';

/**
 * Classifiers for calls from Medic's own Redis client, which are represented as HTTP requests. The Redis command in the
 * path decides whether a call is read-only. The HTTP method is ignored.
 */
export const REDIS_HTTP_CLASSIFIERS: readonly HttpClassifier[] = (['GET', 'POST', 'PUT', 'DELETE'] as const).map(
  (method) => ({
    api: 'redis',
    method,
    path: /^\//,
    classify,
  }),
);

function classify({ path, node }: HttpCall): CommandClass {
  try {
    return classifyRedisCommand(parseCommandPath(path), node ?? null);
  } catch {
    return { kind: 'forbidden', reason: `${path} is not a valid Redis command` };
  }
}
