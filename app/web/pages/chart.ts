import { html } from 'hono/html';
import { formatUtcTime } from '../../../src/domain/render/format-time.js';
import type { Chart, Mark } from '../../../src/domain/summary/graph.js';
import type { Plot } from '../api/schemas.js';
import type { Html } from './layout.js';
import { renderCard } from './parts.js';

interface ChartOptions {
  readonly marks?: readonly Mark[];
  readonly isDaily?: boolean;
}

const ONSET_LABELS = { moved: 'began to move', appeared: 'first value' } as const;

/** `charts.js` draws the chart from `data-chart`. The label gives its gist to a screen reader. */
export function renderChart(chart: Chart, { marks = [], isDaily = false }: ChartOptions = {}): Html {
  const title = chart.unit === '' ? chart.title : `${chart.title} (${chart.unit})`;
  const label = [`${chart.title}.`, ...chart.series.map((line) => describeLine(line, chart.unit))];
  const labelled = [
    ...(chart.onset ? [{ kind: 'onset', at: chart.onset.at, label: ONSET_LABELS[chart.onset.kind] }] : []),
    ...marks.map(({ kind, at, isAlert, label = isAlert ? 'alert' : kind }) => ({ kind, at, label })),
  ];
  const marked = labelled.map(({ label: what, at }) => `${what} at ${formatUtcTime(at, at)}.`);
  return renderCard(
    title,
    html`<div class="chart" role="img" aria-label="${[...label, ...marked].join(' ')}" data-chart="${JSON.stringify({ ...chart, marks: labelled, isDaily })}"></div>`,
    'graph',
  );
}

function describeLine({ name, values }: Chart['series'][number], unit: string): string {
  const known = values.filter((value) => value !== null);
  const format = (value = 0) => `${Number(value.toPrecision(3))} ${unit}`.trim();
  return `${name}: between ${format(Math.min(...known))} and ${format(Math.max(...known))}, last ${format(known.at(-1))}.`;
}

/** Minimum width of a bar, as a percentage of the plot, so that a single sample is visible. */
const MIN_WIDTH = 0.6;
const MAX_DESCRIBED_SPANS = 6;
/** Bars are short for passing checks and tall for failing checks, so that they can be told apart without colour. */
const BARS = { passing: { y: 14, height: 6 }, failing: { y: 2, height: 18 } } as const;

type Span = Plot['checks'][number]['spans'][number];

/** Shows when a ticket's checks passed and failed, including checks that measure no value. */
export function renderCheckSpans({ from, to, checks }: Plot): Html {
  const toPercent = (ms: number) => (100 * ms) / Math.max(1, Date.parse(to) - Date.parse(from));
  const renderSpan = (span: Span) => {
    const x = Math.min(100 - MIN_WIDTH, toPercent(Date.parse(span.from) - Date.parse(from)));
    const width = Math.max(MIN_WIDTH, toPercent(Date.parse(span.to) - Date.parse(span.from)));
    const { y, height } = BARS[span.state];
    return html`<rect class="${span.state}" x="${x.toFixed(2)}%" width="${width.toFixed(2)}%" y="${y}" height="${height}"/>`;
  };
  return html`<div class="spans">${checks.map(
    ({ name, spans }) => html`<div class="dim">${name}</div>
<svg role="img" aria-label="${name}: ${describeSpans(spans, to)}" width="100%" height="22"><line x1="0" x2="100%" y1="17" y2="17"/>${spans.map(renderSpan)}</svg>`,
  )}
<div class="dim d-flex justify-content-between gap-2"><span>${formatUtcTime(from, to)}</span><span>tall: failing, dotted: unknown</span><span>${formatUtcTime(to, to)}</span></div>
</div>`;
}

const describeSpans = (spans: readonly Span[], now: string): string =>
  [
    ...spans
      .slice(-MAX_DESCRIBED_SPANS)
      .map(({ state, from, to }) => `${state} from ${formatUtcTime(from, now)} to ${formatUtcTime(to, now)}`),
    'unknown at other times',
  ].join(', ');
