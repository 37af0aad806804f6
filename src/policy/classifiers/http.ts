import type { HttpCall } from '../../domain/diagnosis/query.js';
import { type CommandClass, type HttpClassifier, UNKNOWN_MUTATION } from '../classifier.js';

/** Without a matching classifier, a GET is read-only and anything else is a change with unknown targets. */
export function classifyHttp(call: HttpCall, rows: readonly HttpClassifier[]): CommandClass {
  const path = call.path.replace(/[?#].*$/s, '');
  if (!isPlainPath(call.path))
    return { kind: 'forbidden', reason: `the path ${call.path} would resolve to a different path when sent` };
  const row = rows.find((r) => r.api === call.api && r.method === call.method && r.path.test(path));
  if (row) return row.classify(call);
  return call.method === 'GET' ? { kind: 'read' } : UNKNOWN_MUTATION;
}

/** HTTP clients remove dot segments, even encoded ones, so the checked path could differ from the one sent. */
function isPlainPath(path: string): boolean {
  if (!path.startsWith('/') || /[\\\s]/.test(path) || path.startsWith('//')) return false;
  const [route = ''] = path.split(/[?#]/);
  return !route.split('/').some((segment) => /^(\.|%2e){1,2}$/i.test(segment));
}
