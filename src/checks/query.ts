import type { Call, HttpCall } from '../domain/diagnosis/query.js';
import type { Target } from '../domain/ids.js';
import { type HttpClassifier, READ } from '../policy/classifier.js';
import type { Evaluation } from './evaluator.js';

/** Name of the internal API that re-evaluates a check during an investigation. It accepts only a check and a node. */
export const CHECKS_API = 'checks';

export const buildCheckQuery = (id: string, target: Target): HttpCall => ({
  kind: 'http',
  api: CHECKS_API,
  node: target,
  method: 'GET',
  path: `/${id}`,
});

export const isCheckQuery = (call: Call): boolean => call.kind === 'http' && call.api === CHECKS_API;

export const CHECK_CLASSIFIERS: readonly HttpClassifier[] = (['GET', 'POST', 'PUT', 'DELETE'] as const).map(
  (method) => ({
    api: CHECKS_API,
    method,
    path: /^\//,
    classify: () => (method === 'GET' ? READ : { kind: 'forbidden', reason: 'checks accept only GET requests' }),
  }),
);

export interface CheckReport {
  readonly target: Target;
  readonly verdict: Evaluation['verdict'];
  /** The values of the check's `show` expressions, or the reason that the verdict is unknown. */
  readonly details: string;
}

/** Formats the response to a query. It starts with one line for each target. */
export const formatCheckResponse = (reports: readonly CheckReport[], notes: readonly string[]): string =>
  [...reports.map(({ verdict, target, details }) => `${verdict} on ${target}: ${details}`), ...notes].join('\n');

/** Checks whether the response to a health check query for one target reports a failure, even an unconfirmed one. */
export const isFailingResponse = (body: string): boolean => /^(?:failing|pending) /.test(body);
