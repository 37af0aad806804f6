/* Draws the elements that have `data-chart`, with uPlot. Times are in UTC, as everywhere else on the page. */

const Plot = /** @type {typeof import('uplot')} */ (Reflect.get(window, 'uPlot'));

/**
 * @typedef {import('uplot')} Plot
 * @typedef {{ kind: 'change' | 'onset' | 'fault' | 'repair', at: string, label: string }} Mark
 * @typedef {{ name: string, values: (number | null)[] }} Line
 * @typedef {{ unit: string, times: number[], series: Line[], marks: Mark[], isDaily: boolean }} Chart
 */

const HEIGHT = 150;
const LINE_COLOURS = ['--line-1', '--line-2', '--line-3', '--line-4', '--line-5', '--line-6'];
const MARK_COLOURS = { change: '--warning', onset: '--line-1', fault: '--bad', repair: '--ok' };
const MARK_ROW_HEIGHT = 12;
const WHOLE_STEPS = Array.from({ length: 16 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat();
const HALF_DAY_MS = 43_200_000;

/** @type {Map<HTMLElement, { plot: Plot, version: string }>} */
const drawn = new Map();

/** @param {string} name */
const getColour = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

/** @param {number} value */
const formatValue = (value) =>
  new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 }).format(value);

export function drawCharts() {
  for (const [element, { plot }] of drawn) {
    if (element.isConnected && element.dataset.chart) continue;
    plot.destroy();
    drawn.delete(element);
  }
  for (const element of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll('[data-chart]'))) {
    const version = `${element.clientWidth} ${getColour('--line-1')} ${element.dataset.chart}`;
    const before = drawn.get(element);
    // A chart stays as it is while someone reads values off it.
    if (before && (before.version === version || (element.matches(':hover') && before.plot.cursor.idx))) continue;
    before?.plot.destroy();
    drawn.set(element, { plot: draw(element, JSON.parse(element.dataset.chart ?? '')), version });
  }
}

/**
 * @param {HTMLElement} element
 * @param {Chart} chart
 */
function draw(element, { unit, times, series, marks, isDaily }) {
  const axis = { stroke: getColour('--bs-secondary-color'), font: '11px system-ui', ticks: { show: false } };
  const moments = [...times, ...marks.map(({ at }) => Date.parse(at))];
  const padding = isDaily ? HALF_DAY_MS : 0;
  const [from, to] = [Math.min(...moments) - padding, Math.max(...moments) + padding];
  const isCount = series.every(({ values }) => values.every((value) => Number.isInteger(value ?? 0)));
  /** @param {number} at */
  const formatTime = (at) =>
    new Date(at).toISOString().slice(...(isDaily ? [5, 10] : [11, to - from > 600_000 ? 16 : 19]));
  /** @type {import('uplot').Options} */
  const options = {
    width: element.clientWidth,
    height: HEIGHT,
    ms: 1,
    padding: [Math.max(8, listMarkRows(marks).length * MARK_ROW_HEIGHT), 22, 0, 0],
    tzDate: (at) => Plot.tzDate(new Date(at), 'Etc/UTC'),
    cursor: { y: false, drag: { x: false } },
    scales: { x: { range: [from, to] }, y: { range: (_, min, max) => [Math.min(0, min), max > 0 ? max * 1.05 : 1] } },
    axes: [
      { ...axis, size: 22, space: 90, grid: { show: false }, values: (_, splits) => splits.map(formatTime) },
      {
        ...axis,
        size: 38,
        space: 24,
        ...(isCount && { incrs: WHOLE_STEPS }),
        grid: { stroke: getColour('--bs-border-color'), width: 1 },
        values: (_, splits) => splits.map(formatValue),
      },
    ],
    series: [
      { label: 'UTC', class: 'time', value: (_, at) => (at === null ? '' : formatTime(at)) },
      ...series.map(({ name, values }, index) => ({
        label: name,
        stroke: getColour(LINE_COLOURS[index] ?? ''),
        width: index === 0 ? 2 : 1.25,
        points: { show: false, filter: () => findLonePoints(values) },
        value: (/** @type {Plot} */ _, /** @type {number | null} */ value) =>
          value === null ? '' : `${formatValue(value)} ${unit}`,
        ...(isDaily && { fill: getColour('--line-1'), width: 0, paths: Plot.paths.bars?.({ size: [0.7] }) }),
      })),
    ],
    hooks: { draw: [(plot) => drawMarks(plot, marks)] },
  };
  element.classList.toggle('single', series.length === 1);
  return new Plot(options, [times, ...series.map(({ values }) => values)], element);
}

/**
 * A line needs two values in a row, so a value between two gaps is drawn as a point.
 *
 * @param {Line['values']} values
 */
function findLonePoints(values) {
  const isKnown = (/** @type {number} */ index) => typeof values[index] === 'number';
  return [...values.keys()].filter((index) => isKnown(index) && !isKnown(index - 1) && !isKnown(index + 1));
}

/** @param {Mark[]} marks */
const listMarkRows = (marks) => Object.keys(MARK_COLOURS).filter((row) => marks.some(({ kind }) => kind === row));

/**
 * Each kind of mark has its label on a row of its own, because the marks can be a second apart.
 *
 * @param {Plot} plot
 * @param {Mark[]} marks
 */
function drawMarks(plot, marks) {
  const { ctx, bbox } = plot;
  const scale = devicePixelRatio;
  ctx.save();
  ctx.setLineDash([3 * scale, 3 * scale]);
  Object.assign(ctx, { font: `${11 * scale}px system-ui`, lineWidth: scale, textBaseline: 'top' });
  /** @type {{ y: number, from: number, to: number }[]} */
  const labels = [];
  for (const { kind, at, label } of marks) {
    const x = plot.valToPos(Date.parse(at), 'x', true);
    const y = listMarkRows(marks).indexOf(kind) * MARK_ROW_HEIGHT * scale;
    const width = ctx.measureText(label).width + 4 * scale;
    const isLeft = kind === 'change' || kind === 'onset' ? x > width : x + width > ctx.canvas.width;
    const colour = getColour(MARK_COLOURS[kind]);
    Object.assign(ctx, { strokeStyle: colour, fillStyle: colour, textAlign: isLeft ? 'right' : 'left' });
    ctx.beginPath();
    const [from, to] = isLeft ? [x - width, x] : [x, x + width];
    const hasRoom = labels.every((other) => other.y !== y || other.to < from || other.from > to);
    ctx.moveTo(x, hasRoom ? y : y + MARK_ROW_HEIGHT * scale);
    ctx.lineTo(x, bbox.top + bbox.height);
    ctx.stroke();
    if (!hasRoom) continue;
    labels.push({ y, from, to });
    ctx.fillText(label, x + (isLeft ? -4 : 4) * scale, y);
  }
  ctx.restore();
}

addEventListener('resize', drawCharts);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', drawCharts);
