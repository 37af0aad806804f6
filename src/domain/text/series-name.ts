import { toOneLine } from './plain-text.js';

type Labels = Readonly<Record<string, string>>;

/** Formats labels as Prometheus and Loki write them, such as `{service="shop",code="500"}`. */
export const formatSeriesLabels = (labels: Labels): string =>
  `{${Object.entries(labels)
    .map(([name, value]) => `${name}="${value}"`)
    .join(',')}}`;

/** Such as `up{job="nodes"}`. Returns `nameless` if there is neither a metric name nor a label. */
export function formatSeriesName({ __name__: name = '', ...labels }: Labels, nameless: string): string {
  return Object.keys(labels).length > 0 ? `${name}${formatSeriesLabels(labels)}` : name || nameless;
}

const MAX_LABEL = 100;

/** Cuts a label's value to the length that a ticket keeps. */
export const shortenLabel = (value = ''): string => toOneLine(value, MAX_LABEL);
