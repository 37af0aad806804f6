import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import type { RunningDemo } from '../app/cli/demo-machines.js';
import { getMeasuredCommit } from '../app/eval/commit.js';
import { identifyBinaries } from '../app/eval/provenance.js';
import { resolveNamedPrograms } from '../lab/machines/programs.js';
import { NODES, startCluster, stopCluster, waitUntilReady } from './unlisted/cluster.js';
import { readFaults, type UnlistedFault } from './unlisted/faults.js';
import { runTrial, type TrialResult } from './unlisted/trial.js';

/*
 * Measures how Medic handles faults that none of its rules, playbooks or prompts name. Each fault is injected into an
 * unused node of a cluster on test hosts (local Linux containers), so this needs root. Without `--pd-server` and
 * `--tikv-server`, PD and TiKV are simulated.
 *
 *     node dist/bench/unlisted.js bench/unlisted/held-out-1.yaml --pd-server FILE --tikv-server FILE
 *         [--reasoner rules|claude] [--only NAME,NAME] [--parallel 1] [--out FILE]
 */

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    'pd-server': { type: 'string' },
    'tikv-server': { type: 'string' },
    reasoner: { type: 'string', default: 'rules' },
    only: { type: 'string' },
    parallel: { type: 'string', default: '1' },
    out: { type: 'string' },
  },
});
const named = { pdServer: values['pd-server'], tikvServer: values['tikv-server'] };
const programs = named.pdServer || named.tikvServer ? resolveNamedPrograms(named) : {};
const faults = positionals.flatMap(readFaults).filter(({ name }) => values.only?.split(',').includes(name) ?? true);
if (faults.length === 0) throw new Error('No faults were selected. Pass a YAML fault file, or check --only.');
const reasoner = { kind: values.reasoner === 'claude' ? 'claude' : 'rules' } as const;
const folder = mkdtempSync(join(tmpdir(), 'medic-unlisted-'));
console.error(`tickets are kept in ${folder}`);

const ranOn = { pd: programs.pdServer ? 'real' : 'simulated', tikv: programs.tikvServer ? 'real' : 'simulated' };
const binaries = await identifyBinaries({
  ...(programs.pdServer && { 'pd-server': programs.pdServer }),
  ...(programs.tikvServer && { 'tikv-server': programs.tikvServer }),
});
const header = {
  commit: getMeasuredCommit(),
  reasoner: reasoner.kind,
  ranOn,
  binaries,
  parallel: Number(values.parallel),
};
type Outcome = TrialResult | { readonly fault: string; readonly invalid: string };
const trials: (Outcome & { readonly load1?: number })[] = [];
// Faults that leave the cluster broken go last.
const queue = faults.toSorted((a, b) => Number(a.expect === 'leave') - Number(b.expect === 'leave'));
await Promise.all(Array.from({ length: header.parallel }, runClusters));

async function runClusters(): Promise<void> {
  for (let first = queue.shift(); first; first = queue.shift()) await runCluster(first);
}

/**
 * Starts a cluster and injects one fault per node, in turn. Stops early if the test of a fault fails or leaves that
 * fault in place.
 */
async function runCluster(first: UnlistedFault): Promise<void> {
  let fault: UnlistedFault | undefined = first;
  let running: RunningDemo | undefined;
  try {
    running = await startCluster(first.role, { ...programs, reasoner, home: join(folder, first.name) });
    for (let index = 0; fault; index++) {
      await waitUntilReady(running);
      const trial = await runTrial(fault, `${fault.role}-${index}`, running);
      record(trial);
      const canContinue = trial.isRight && !trial.isFaultPresent && index + 1 < NODES;
      fault = canContinue ? takeFault(first.role, index + 2 === NODES) : undefined;
    }
  } catch (error) {
    record({ fault: fault?.name ?? first.name, invalid: String(error) });
  } finally {
    if (running) await stopCluster(running);
  }
}

function takeFault(role: UnlistedFault['role'], isLast: boolean): UnlistedFault | undefined {
  const at = queue[isLast ? 'findLastIndex' : 'findIndex']((fault) => fault.role === role);
  return at < 0 ? undefined : queue.splice(at, 1)[0];
}

function record(outcome: Outcome): void {
  const trial = { ...outcome, load1: loadavg()[0] };
  trials.push(trial);
  console.log(JSON.stringify(trial));
  if (!values.out) return;
  mkdirSync(dirname(values.out), { recursive: true });
  writeFileSync(values.out, `${JSON.stringify({ ...header, trials }, null, 2)}\n`);
}
