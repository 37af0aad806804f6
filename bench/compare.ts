import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { getMeasuredCommit } from '../app/eval/commit.js';
import { resolveNamedPrograms } from '../lab/machines/programs.js';
import { packageRoot } from '../src/util/package-root.js';
import { measureFreshClone, measureProposal, measureWarmStart } from './compare/demo.js';
import type { Checkouts, Figures } from './compare/figures.js';
import { measureGuest } from './compare/guest.js';
import { measureLink } from './compare/link.js';
import { measureObserve } from './compare/observe.js';
import { measureRepair } from './compare/repair.js';
import { measureResponse } from './compare/response.js';

/*
 * Benchmarks this checkout of Medic against another one, by running the CLI of each. Run `npm run setup` in both
 * first. Each measurement is also broken down, by phase or by process.
 *
 *     node dist/bench/compare.js --against DIR [--parts fresh,start,observe,guest,response,proposal,repair,link]
 *         [--runs 3] [--out FILE] [--note TEXT] [--pd-server FILE --tikv-server FILE]
 *
 * The clusters are simulated, unless the parts `repair` and `link` are given the real binaries. They, `guest`,
 * `response` and `proposal` need root, because they run test hosts in local Linux containers. Parts left out of
 * `--parts` keep their earlier results in the output file.
 */

const PARTS: Readonly<Record<string, (checkouts: Checkouts) => Promise<Figures>>> = {
  fresh: measureFreshClone,
  start: measureWarmStart,
  observe: measureObserve,
  guest: measureGuest,
  response: measureResponse,
  proposal: measureProposal,
  repair: (checkouts) => measureRepair(checkouts, resolvePrograms()),
  link: (checkouts) => measureLink(checkouts, resolvePrograms()),
};

const { values } = parseArgs({
  options: {
    against: { type: 'string' },
    parts: { type: 'string', default: Object.keys(PARTS).join(',') },
    runs: { type: 'string', default: '3' },
    out: { type: 'string', default: 'bench/results/compare.json' },
    note: { type: 'string' },
    'pd-server': { type: 'string' },
    'tikv-server': { type: 'string' },
  },
});
if (!values.against) throw new Error('--against must name the directory of another checkout.');
const runCount = Number(values.runs);
if (!(Number.isInteger(runCount) && runCount > 0)) throw new Error('--runs must be a positive whole number.');
const checkouts = { current: packageRoot(), baseline: resolve(values.against) };
const parts = values.parts.split(',').map((name) => {
  const measure = PARTS[name];
  if (!measure) throw new Error(`Unknown part "${name}". The parts are ${Object.keys(PARTS).join(', ')}.`);
  return { name, measure };
});

function resolvePrograms(): Record<string, string> {
  if (!values['pd-server'] && !values['tikv-server']) return {};
  const { pdServer, tikvServer } = resolveNamedPrograms({
    pdServer: values['pd-server'],
    tikvServer: values['tikv-server'],
  });
  if (!pdServer || !tikvServer) throw new Error('Pass both --pd-server and --tikv-server, or neither.');
  return { 'pd-server': pdServer, 'tikv-server': tikvServer };
}

/** Returns each metric's values for both checkouts, and the median ratio of current to baseline across the runs. */
function summarise(runs: readonly Figures[]) {
  return Object.fromEntries(
    Object.keys(runs[0] ?? {}).map((figure) => {
      const pairs = runs.flatMap((run) => run[figure] ?? []);
      const ratios = pairs.map(({ current, baseline }) => current / baseline).sort((a, b) => a - b);
      const summary = {
        current: pairs.map(({ current }) => current),
        baseline: pairs.map(({ baseline }) => baseline),
        medianRatio: Number(ratios[Math.floor(ratios.length / 2)]?.toFixed(2)),
      };
      return [figure, summary];
    }),
  );
}

for (const { name, measure } of parts) {
  const runs: Figures[] = [];
  while (runs.length < runCount) runs.push(await measure(checkouts));
  const part = {
    at: new Date().toISOString(),
    commits: { current: getMeasuredCommit(), baseline: getMeasuredCommit(checkouts.baseline) },
    machine: { cores: availableParallelism(), node: process.version, load1: loadavg()[0] },
    note: values.note,
    figures: summarise(runs),
  };
  const earlier = existsSync(values.out) ? JSON.parse(readFileSync(values.out, 'utf8')) : { bench: 'compare' };
  writeFileSync(values.out, `${JSON.stringify({ ...earlier, [name]: part }, undefined, 2)}\n`);
  process.stdout.write(`${JSON.stringify({ [name]: part.figures })}\n`);
}
