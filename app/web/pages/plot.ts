import { html } from 'hono/html';
import { formatUtcTime } from '../../../src/domain/render/format-time.js';
import type { Plot } from '../api/schemas.js';
import type { Html } from './layout.js';

/** Minimum width of a bar, as a percentage of the plot, so that a single sample is visible. */
const MIN_WIDTH = 0.6;
const MAX_DESCRIBED_SPANS = 6;
/** Bars are short for passing checks and tall for failing checks, so that they can be told apart without colour. */
const BARS = { passing: { y: 22, height: 8 }, failing: { y: 4, height: 26 } } as const;

export function renderPlot({ from, to, checks, actions }: Plot): Html {
  const length = Math.max(1, Date.parse(to) - Date.parse(from));
  const getX = (at: string) => Math.min(100 - MIN_WIDTH, (100 * (Date.parse(at) - Date.parse(from))) / length);
  const percent = (value: number) => `${value.toFixed(2)}%`;
  const renderSpan = (span: Plot['checks'][number]['spans'][number]) => {
    const width = Math.max(MIN_WIDTH, (100 * (Date.parse(span.to) - Date.parse(span.from))) / length);
    const { y, height } = BARS[span.state];
    return html`<rect class="${span.state}" x="${percent(getX(span.from))}" width="${percent(width)}" y="${y}" height="${height}"/>`;
  };
  const marks = actions
    .map((at) => percent(getX(at)))
    .map((x) => html`<line class="repair" x1="${x}" x2="${x}" y1="0" y2="34"/>`);
  return html`<div class="plot">
${checks.map(
  ({ name, spans }) => html`<div class="id">${name}</div>
<svg role="img" aria-label="${name}: ${describeSpans(spans, to)}" width="100%" height="34">
<line class="unknown" x1="0" x2="100%" y1="26" y2="26"/>${spans.map(renderSpan)}${marks}
</svg>`,
)}
<div class="axis"><span>${formatUtcTime(from, to)}</span><span>${formatUtcTime(to, to)}</span></div>
<ul class="legend"><li class="passing">passing</li><li class="failing">failing</li><li class="unknown">unknown</li>${actions.length > 0 && html`<li class="repair">repair step</li>`}</ul>
</div>`;
}

const describeSpans = (spans: Plot['checks'][number]['spans'], now: string): string =>
  [
    ...spans
      .slice(-MAX_DESCRIBED_SPANS)
      .map(({ state, from, to }) => `${state} from ${formatUtcTime(from, now)} to ${formatUtcTime(to, now)}`),
    'unknown at other times',
  ].join(', ');
