import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import type { DemoSummary } from '../app/cli/demo-summary.js';
import { getLabType } from '../chaos/labs.js';
import type { Fault } from '../chaos/protocol.js';
import type { ProfileName } from '../src/domain/profile.js';
import { lowerMedian } from '../src/util/median.js';
import { compiledFile } from '../src/util/package-root.js';
import { measuredCommit } from './commit.js';
import type { FaultRow } from './faults-table.js';

/*
 * Runs every TiKV fault repeatedly through a complete Medic, checking the outcome and measuring the time.
 *
 *     node dist/bench/faults.js [--machines] [--profile fast|real] [--faults a,b,..] [--runs 3] [--add] [--out FILE] [--note TEXT]
 *
 * `--machines` gives each node its own Linux host and requires root. `--add` appends to the file's existing runs of the
 * same fault. Rows for other faults are preserved, so the benchmark can be run in parts.
 *
 * Prints the full timeline of any run with an unexpected outcome, and exits with 1 if there was one.
 */

interface Row extends FaultRow {
  readonly runs: readonly Run[];
}

type Run = Pick<DemoSummary, 'end' | 'right' | 'phase' | 'acts' | 'looks' | 'detectMs' | 'repairMs' | 'provenMs'> & {
  readonly wholeMs: number;
  readonly load1: number;
};

/** The lab to inject faults into and the file to write results to. */
interface Place {
  readonly lab: string;
  readonly profile: ProfileName;
  readonly out: string;
  /** Extra options for `medic demo`. */
  readonly options: readonly string[];
}

const HERE: Place = {
  lab: 'stand-in, 3 PDs, 4 stores, 24 regions',
  profile: 'fast',
  out: 'bench/results/faults.json',
  options: [],
};
const ON_MACHINES: Place = {
  lab: `${HERE.lab}, each node on a Linux host of its own`,
  profile: 'real',
  out: 'bench/results/faults-machines.json',
  options: ['--machines'],
};

const PROFILES: readonly ProfileName[] = ['fast', 'real'];

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      machines: { type: 'boolean' },
      profile: { type: 'string' },
      faults: { type: 'string' },
      runs: { type: 'string', default: '3' },
      add: { type: 'boolean' },
      out: { type: 'string' },
      note: { type: 'string' },
    },
  });
  const usual = values.machines ? ON_MACHINES : HERE;
  const place: Place = { ...usual, profile: PROFILES.find((one) => one === values.profile) ?? usual.profile };
  const { faults } = await getLabType('tikv').lab();
  const { out = place.out, note } = values;
  const named = values.faults?.split(',');
  const rows: Row[] = [];
  for (const fault of faults.filter(({ name }) => named?.includes(name) ?? true)) {
    const { name } = fault;
    const before = values.add ? rowsIn(out).find((one) => one.fault === name) : undefined;
    const row = await tryFault(fault, { place, times: Number(values.runs), before: before?.runs ?? [] });
    rows.push(row);
    process.stdout.write(`${JSON.stringify({ fault: name, right: row.right, median: row.median })}\n`);
    const others = rowsIn(out).filter((one) => one.fault !== name);
    const order = ({ fault: one }: Row): number => faults.findIndex((known) => known.name === one);
    write(out, { place, note, rows: [...others, row].sort((a, b) => order(a) - order(b)) });
  }
  process.exitCode = rows.every(({ right, runs }) => right === `${runs.length} of ${runs.length}`) ? 0 : 1;
}

async function tryFault(
  { name: fault, rightEnd }: Fault,
  { place, times, before }: { readonly place: Place; readonly times: number; readonly before: readonly Run[] },
): Promise<Row> {
  const runs = [...before];
  for (let i = 0; i < times; i += 1) runs.push(await oneRun(fault, place));
  return {
    fault,
    rightEnd: rightEnd.kind,
    right: `${runs.filter(({ right }) => right).length} of ${runs.length}`,
    at: new Date().toISOString(),
    commit: measuredCommit(),
    median: {
      detected: lowerMedian(runs.map(({ detectMs }) => seconds(detectMs))),
      repaired: lowerMedian(runs.map(({ repairMs }) => seconds(repairMs))),
      proven: lowerMedian(runs.map(({ provenMs }) => seconds(provenMs))),
      acts: lowerMedian(runs.map(({ acts }) => acts)),
    },
    runs,
  };
}

async function oneRun(fault: string, { profile, options }: Place): Promise<Run> {
  const home = mkdtempSync(join(tmpdir(), 'medic-faults-'));
  const summary = join(home, 'summary.json');
  const [load1 = 0] = loadavg();
  const began = performance.now();
  const args = [compiledFile('app/cli/main.ts'), 'demo', '--home', home, '--fault', fault, '--summary', summary];
  const ran = await execa(process.execPath, [...args, ...options, '--profile', profile, '--reasoner', 'rules'], {
    reject: false,
    stdin: 'ignore',
  });
  const wholeMs = Math.round(performance.now() - began);
  if (!existsSync(summary)) throw new Error(`${fault} ended with ${ran.exitCode}:\n${ran.stdout}\n${ran.stderr}`);
  const all = JSON.parse(readFileSync(summary, 'utf8')) as DemoSummary;
  rmSync(home, { recursive: true, force: true });
  const { end, right, phase, acts, looks, detectMs, repairMs, provenMs } = all;
  if (!right) process.stderr.write(`${fault} did not end as it should:\n${ran.stdout}\n`);
  return { end, right, phase, acts, looks, detectMs, repairMs, provenMs, wholeMs, load1 };
}

function rowsIn(file: string): readonly Row[] {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as { readonly rows: readonly Row[] }).rows : [];
}

interface Results {
  readonly place: Place;
  readonly note: string | undefined;
  readonly rows: readonly Row[];
}

function write(file: string, { place: { lab, profile }, note, rows }: Results): void {
  const whole = {
    bench: 'faults',
    at: new Date().toISOString(),
    profile,
    lab,
    reasoner: 'rules',
    machine: { cores: availableParallelism(), node: process.version, platform: process.platform },
    note,
    rows,
  };
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify(whole, undefined, 2)}\n`);
}

const seconds = (ms: number | null): number | null => (ms === null ? null : Math.round(ms / 100) / 10);

await main();
