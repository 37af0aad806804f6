type Labels = Readonly<Record<string, string>>;

/** Formats labels as Prometheus and Loki write them, such as `{service="shop",code="500"}`. */
export const formatSeriesLabels = (labels: Labels): string =>
  `{${Object.entries(labels)
    .map(([name, value]) => `${name}="${value}"`)
    .join(',')}}`;

/**
 * Formats a series name such as `up{job="nodes"}`, or only the metric name if there are no labels. Returns `nameless`
 * if there is neither.
 */
export function formatSeriesName({ __name__: name = '', ...labels }: Labels, nameless: string): string {
  return Object.keys(labels).length > 0 ? `${name}${formatSeriesLabels(labels)}` : name || nameless;
}
