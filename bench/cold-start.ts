import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { getMeasuredCommit } from '../app/eval/commit.js';
import { packageRoot } from '../src/util/package-root.js';

/*
 * Measures a new user's wait, from `npm start` in a fresh clone with empty caches until the first repair is verified.
 *
 *     node dist/bench/cold-start.js [--out FILE] [--note TEXT]
 *
 * Exits with 1 if start-up exceeds the time limit or the run fails.
 */

const BOUNDS = { readyMs: 300_000 };

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      out: { type: 'string', default: 'bench/results/cold-start.json' },
      note: { type: 'string' },
    },
  });
  const loadBefore = loadavg()[0];
  const worst = await measureColdStart();
  const passes = worst.exitCode === 0 && worst.readyMs !== null && worst.readyMs <= BOUNDS.readyMs;
  const machine = { cores: availableParallelism(), node: process.version, platform: process.platform, loadBefore };
  const result = {
    bench: 'cold-start',
    at: new Date().toISOString(),
    commit: getMeasuredCommit(),
    machine,
    note: values.note,
    bounds: BOUNDS,
    worst,
    holds: passes,
  };
  writeFileSync(values.out, `${JSON.stringify(result, undefined, 2)}\n`);
  process.stdout.write(`${JSON.stringify({ worst, holds: passes })}\n`);
  process.exitCode = passes ? 0 : 1;
}

/**
 * Returns the milliseconds from `npm start` until setup completes, all services are up and the run ends. A milestone
 * that was not reached is `null`.
 */
async function measureColdStart() {
  const work = mkdtempSync(join(tmpdir(), 'medic-cold-'));
  try {
    const clone = join(work, 'medic');
    await execa('git', ['clone', '--quiet', packageRoot(), clone]);
    const began = performance.now();
    const since = () => Math.round(performance.now() - began);
    const reached = { setUpMs: null as number | null, readyMs: null as number | null };
    const started = execa('npm', ['start'], {
      cwd: clone,
      env: { npm_config_cache: join(work, 'npm'), PIP_NO_CACHE_DIR: '1', TEMPORAL_CLI_PATH: undefined },
      stdin: 'ignore',
      all: true,
      reject: false,
    });
    for await (const line of started.iterable({ from: 'all' })) {
      if (/ setup +packages ok/.test(line)) reached.setUpMs = since();
      if (/ up +temporal /.test(line)) reached.readyMs = since();
    }
    const { exitCode = null } = await started;
    return { ...reached, wholeMs: since(), exitCode };
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

await main();
