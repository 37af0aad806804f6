import type { Alert } from '../../domain/dispatch/alert.js';
import type { AlertOrigin } from '../../domain/monitor/violation.js';
import { toOneLine } from '../../domain/text/plain-text.js';

interface SentAlert {
  readonly labels: Alert['labels'];
  readonly annotations: Alert['labels'];
  readonly generatorURL: string;
}

const MAX_EXPRESSION = 2_000;
const MAX_RUNBOOK = 300;
const RUNBOOK_KEY = /^(runbook|playbook)(_?(url|link))?$/i;

/** Only parses the alert's URLs. Whoever sent the alert chose them, so they must never be fetched. */
export function readAlertOrigin(
  { labels, annotations, generatorURL }: SentAlert,
  mask: (name: string, text: string) => string,
): AlertOrigin | undefined {
  const [, runbook] =
    [annotations, labels].flatMap((one) => Object.entries(one)).find(([key]) => RUNBOOK_KEY.test(key)) ?? [];
  const expression = new URLSearchParams(/\?([^#]*)/.exec(generatorURL)?.[1]).get('g0.expr');
  const isGrafana = 'grafana_folder' in labels || generatorURL.includes('/alerting/');
  const source = expression ? 'prometheus' : isGrafana ? 'grafana' : generatorURL ? 'other' : undefined;
  if (!source && !runbook) return undefined;
  // A truncated or masked expression would be a different query.
  const isWhole = expression && expression.length <= MAX_EXPRESSION && mask('expression', expression) === expression;
  return {
    ...(source && { source }),
    ...(isWhole && { expression }),
    ...(runbook && { runbook: toOneLine(mask('runbook', runbook), MAX_RUNBOOK) }),
  };
}
