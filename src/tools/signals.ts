import type { HttpCall } from '../domain/diagnosis/query.js';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import { parseAddress } from '../subject/address.js';
import type { Assessment, CandidateCause, Facts, QueryResponse } from '../subject/candidate.js';
import type { Fallback, MetricSignal, TicketFacts } from '../subject/failure-mode.js';
import { ALERTMANAGER, ALERTS_QUERY, parseAlerts } from './alertmanager.js';
import { buildPromQuery, PROMETHEUS } from './prometheus.js';
import { findPartialWarning, parsePromValues } from './prometheus-response.js';

type TargetParameters = Readonly<Record<string, string>>;

export type AvailableTools = ReadonlySet<string>;

/** Lets Prometheus metrics and Alertmanager alerts support or refute a hypothesis that direct evidence leaves open. */
export function findSignals<P>(
  { cause }: CandidateCause<P>,
  { service, state }: TicketFacts<P>,
  tools: AvailableTools,
): Fallback<P> | null {
  const signals = service.modes.find(({ id }) => id === cause.class)?.signals ?? [];
  const signalQueries = signals.flatMap((signal) =>
    buildSignalQueries(signal, service.getParameters?.(state, cause.target) ?? {}, tools),
  );
  if (signalQueries.length === 0) return null;
  return {
    queries: signalQueries.map(({ call }) => call),
    assess: (open, facts) => assessBySignals(open, signalQueries, facts) ?? open,
  };
}

interface SignalQuery {
  readonly call: HttpCall;
  /** Interprets the response. Returns `null` if it is inconclusive. */
  interpret(answer: QueryResponse): { readonly isPresent: boolean; readonly description: string } | null;
}

/** Builds the metric and alert queries that can indicate a cause. Returns none if the target's address is unknown. */
function buildSignalQueries(
  { query, above, alerts, label, refutes }: MetricSignal,
  { address }: TargetParameters,
  tools: AvailableTools,
): readonly SignalQuery[] {
  if (!address) return [];
  const { host } = parseAddress(address);
  const byAlert: SignalQuery = {
    call: ALERTS_QUERY,
    interpret({ body }) {
      const found = parseAlerts(body)?.find(
        ({ labels }) => alerts?.includes(labels.alertname ?? '') && parseAddress(labels.instance ?? '').host === host,
      );
      return found
        ? {
            isPresent: true,
            description: `the alert ${found.labels.alertname} has been firing since ${found.startsAt}`,
          }
        : null;
    },
  };
  const byQuery = (expression: string): SignalQuery => ({
    call: buildPromQuery(expression.replaceAll('{{host}}', escapePromRegex(host))),
    interpret({ body }) {
      const values = parsePromValues(body);
      if (values === null) return null;
      const worst = Math.max(...values);
      const isPresent = worst > (above ?? 0);
      // A partial result cannot refute the cause, because the series that shows the fault may be missing from it.
      const canRefute = refutes && findPartialWarning(parseJsonOrUndefined(body)) === undefined;
      return isPresent || canRefute ? { isPresent, description: `${label} ${Number(worst.toPrecision(3))}` } : null;
    },
  });
  return [
    ...(query && tools.has(PROMETHEUS) ? [byQuery(query)] : []),
    ...(alerts && tools.has(ALERTMANAGER) ? [byAlert] : []),
  ];
}

const escapePromRegex = (text: string): string => text.replaceAll(/[.[\]]/g, '\\\\$&');

/** Lower than for direct evidence from the service, and higher than for a cause with no evidence. */
const SIGNAL_CONFIDENCE = 0.7;
const REFUTED_CONFIDENCE = 0.05;

/** One signal that indicates the cause outweighs any that do not. Returns `null` if all are inconclusive. */
function assessBySignals<P>(
  assessed: Assessment,
  signalQueries: readonly SignalQuery[],
  { getResponse }: Facts<P>,
): Assessment | null {
  const signalReadings = signalQueries.flatMap(({ call, interpret }) => {
    const found = getResponse(call);
    const interpretation = found && found.evidence.exit === 200 ? interpret(found) : null;
    return interpretation && found ? [{ ...interpretation, id: found.evidence.id }] : [];
  });
  const selectedReading = signalReadings.find(({ isPresent }) => isPresent) ?? signalReadings[0];
  if (!selectedReading) return null;
  const { decidedBy: _, tooEarly: __, ...rest } = assessed;
  const ids = [...new Set([...(selectedReading.isPresent ? assessed.for : assessed.against), selectedReading.id])];
  return selectedReading.isPresent
    ? {
        ...rest,
        status: 'supported',
        confidence: SIGNAL_CONFIDENCE,
        for: ids,
        because: `${selectedReading.description}; ${assessed.because}`,
      }
    : {
        ...rest,
        status: 'refuted',
        confidence: REFUTED_CONFIDENCE,
        against: ids,
        because: selectedReading.description,
      };
}
