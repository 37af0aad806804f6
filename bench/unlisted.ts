import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import pLimit from 'p-limit';
import { resolveNamedPrograms } from '../lab/machines/programs.js';
import { getMeasuredCommit } from './commit.js';
import { readFaults } from './unlisted/faults.js';
import { runTrial, type TrialResult } from './unlisted/trial.js';

/*
 * Measures how Medic handles faults that none of its rules, playbooks or prompts name. Each fault gets a new cluster on
 * lab machines, so this needs root. Without the two programs, PD and TiKV are simulated.
 *
 *     node dist/bench/unlisted.js bench/unlisted/held-out.yaml --pd-server FILE --tikv-server FILE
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
const programs = resolveNamedPrograms({ pdServer: values['pd-server'], tikvServer: values['tikv-server'] });
const faults = positionals.flatMap(readFaults).filter(({ name }) => values.only?.split(',').includes(name) ?? true);
if (faults.length === 0) throw new Error('Pass a file of faults.');
const reasoner = { kind: values.reasoner === 'claude' ? 'claude' : 'rules' } as const;
const folder = mkdtempSync(join(tmpdir(), 'medic-unlisted-'));
console.error(`tickets are kept in ${folder}`);

const ranOn = { pd: programs.pdServer ? 'real' : 'simulated', tikv: programs.tikvServer ? 'real' : 'simulated' };
const header = { commit: getMeasuredCommit(), reasoner: reasoner.kind, ranOn, parallel: Number(values.parallel) };
const trials: (TrialResult | { readonly fault: string; readonly invalid: string })[] = [];
await pLimit(header.parallel).map(faults, async (fault) => {
  const trial = await runTrial(fault, { ...programs, reasoner, home: join(folder, fault.name) }).catch(
    (error: Error) => ({ fault: fault.name, invalid: error.message }),
  );
  trials.push(trial);
  console.log(JSON.stringify(trial));
  if (!values.out) return;
  mkdirSync(dirname(values.out), { recursive: true });
  writeFileSync(values.out, `${JSON.stringify({ ...header, trials }, null, 2)}\n`);
});
