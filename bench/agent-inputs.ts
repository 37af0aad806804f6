import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { getMeasuredCommit } from '../app/eval/commit.js';
import { compiledFile } from '../src/util/package-root.js';
import { median } from '../src/util/statistics.js';
import { WORKLOADS, type Workload, writeKnowledgePages } from './agent-inputs/workloads.js';

/*
 * Measures the time and memory of `medic agent run` at the usual input size and at ten times that size, and the time of
 * `medic knowledge search` in 5,000 pages.
 *
 *     node dist/bench/agent-inputs.js [--out FILE]
 *
 * Exits with 1 if time or memory grows more than tenfold, or if a search with a saved index takes a second of CPU time.
 */

const FACTOR = 10;
const PAGES = 5_000;
const SEARCH_BOUND_MS = 1_000;
const SEARCH_RUNS = 5;

/** Makes the measured process print its CPU time and peak memory to stderr when it exits. */
const REPORT_USAGE = `data:text/javascript,process.on('exit',()=>console.error(JSON.stringify(process.resourceUsage())))`;

function runMedic(args: readonly string[], expected: string) {
  const began = performance.now();
  const { stdout, stderr } = spawnSync(
    process.execPath,
    ['--import', REPORT_USAGE, compiledFile('app/cli/main.ts'), ...args, '--json'],
    { encoding: 'utf8' },
  );
  const wallMs = Math.round(performance.now() - began);
  if (!stdout.includes(expected))
    throw new Error(`expected ${expected} in: ${stdout.slice(0, 400)}${stderr.slice(0, 400)}`);
  const usage = JSON.parse(stderr.trim().split('\n').at(-1) ?? '') as NodeJS.ResourceUsage;
  return {
    wallMs,
    cpuMs: Math.round((usage.userCPUTime + usage.systemCPUTime) / 1000),
    peakMiB: Math.round(usage.maxRSS / 1024),
  };
}

function withFolder<T>(use: (folder: string, write: (path: string, text: string) => void) => T): T {
  const folder = mkdtempSync(join(tmpdir(), 'medic-inputs-'));
  try {
    return use(folder, (path, text) => {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function measureWorkload({ agent, what, usualSize, verdict, generate }: Workload) {
  const measure = (size: number) =>
    withFolder((folder, write) => {
      generate(size, (path, text) => write(join('input', path), text));
      return {
        size,
        ...runMedic(
          ['agent', 'run', agent, '--home', join(folder, 'home'), '--input', join(folder, 'input')],
          `"${verdict}: `,
        ),
      };
    });
  const [usual, large] = [measure(usualSize), measure(usualSize * FACTOR)];
  const getRatio = (key: 'cpuMs' | 'peakMiB') => Number((large[key] / usual[key]).toFixed(1));
  return { agent, what, usual, large, cpuRatio: getRatio('cpuMs'), memoryRatio: getRatio('peakMiB') };
}

const measureSearch = () =>
  withFolder((home, write) => {
    writeKnowledgePages(PAGES, (path, text) => write(join('knowledge', path), text));
    const search = (query: string) => runMedic(['knowledge', 'search', query, '--home', home], 'page-4321');
    const measureIndexed = (query: string) => {
      const runs = Array.from({ length: SEARCH_RUNS }, () => search(query));
      return { wallMs: median(runs.map(({ wallMs }) => wallMs)), cpuMs: median(runs.map(({ cpuMs }) => cpuMs)) };
    };
    // The `commonWords` search is the worst case. Every page contains `replica`, `lagging` and `node`, so all pages
    // must be ranked.
    return {
      pages: PAGES,
      first: search('4321'),
      rareWord: measureIndexed('4321'),
      commonWords: measureIndexed('replica lagging node-4321'),
    };
  });

const { values } = parseArgs({ options: { out: { type: 'string', default: 'bench/results/agent-inputs.json' } } });
const [agents, search] = [WORKLOADS.map(measureWorkload), measureSearch()];
const passes =
  agents.every(({ cpuRatio, memoryRatio }) => Math.max(cpuRatio, memoryRatio) <= FACTOR) &&
  Math.max(search.rareWord.cpuMs, search.commonWords.cpuMs) < SEARCH_BOUND_MS;
const result = {
  bench: 'agent-inputs',
  at: new Date().toISOString(),
  commit: getMeasuredCommit(),
  machine: { cores: availableParallelism(), node: process.version, platform: process.platform },
  machineLoad1: loadavg()[0],
  agents,
  search,
  passes,
};
writeFileSync(values.out, `${JSON.stringify(result, undefined, 2)}\n`);
process.stdout.write(`${JSON.stringify(result)}\n`);
process.exitCode = passes ? 0 : 1;
