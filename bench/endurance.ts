import { writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { getMeasuredCommit } from '../app/eval/commit.js';
import { type Incident, runIncident } from './endurance/incident.js';
import { readUsage, type Usage } from './endurance/usage.js';
import { type LabMedic, withLabMedic } from './harness.js';

/*
 * Runs one Medic instance for hours against the simulated TiKV lab, with real timers, client load and a fault every few
 * minutes. It records memory, open files, history sizes and disk use before each fault, to show whether they level off.
 *
 *     node dist/bench/endurance.js [--minutes 120] [--every-minutes 4] [--out FILE] [--note TEXT]
 *
 * The results file is rewritten after each fault. Exits with 1, and keeps Medic's data, if a fault did not get exactly
 * one resolved ticket or if one of Medic's processes died.
 */

/**
 * The faults to inject, in rotation. Medic escalates a ticket if it is the seventh for the same target within an hour.
 * All scheduling faults target the whole cluster, so they are spread through the list to stay below that limit at the
 * default interval.
 */
const FAULTS = [
  'node_kill',
  'scheduler_paused',
  'pd_leader_kill',
  'node_kill',
  'store_limit_strangled',
  'process_pause',
  'node_kill',
  'leader_concentration_weight',
  'pd_leader_kill',
  'node_kill',
  'leader_concentration_grant',
  'process_pause',
];
const MINUTE_MS = 60_000;

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '120' },
    'every-minutes': { type: 'string', default: '4' },
    out: { type: 'string', default: 'bench/results/endurance.json' },
    note: { type: 'string' },
  },
});
const [minutes, everyMinutes] = [Number(values.minutes), Number(values['every-minutes'])];
if (!(minutes > 0 && everyMinutes > 0)) throw new Error('--minutes and --every-minutes must be positive numbers.');

const commit = getMeasuredCommit();
const incidents: Incident[] = [];
const usage: ({ readonly minute: number } & Usage)[] = [];
const hasPassed = ({ children }: LabMedic) =>
  children.length === 0 && incidents.every(({ ends }) => ends.join() === 'resolved');

function saveResults(medic: LabMedic): void {
  const results = {
    bench: 'endurance',
    at: new Date().toISOString(),
    commit,
    lab: 'simulated, 3 PDs, 4 stores, 24 regions',
    profile: 'real',
    reasoner: 'rules',
    machine: { cores: availableParallelism(), node: process.version, platform: process.platform },
    note: values.note,
    passed: hasPassed(medic),
    processesThatDied: medic.children.map(({ name }) => name),
    incidents,
    usage,
  };
  writeFileSync(values.out, `${JSON.stringify(results, undefined, 2)}\n`);
}

await withLabMedic({ profile: 'real', keepsData: (medic) => !hasPassed(medic) }, async (medic) => {
  const clients = await (await medic.type.lab()).startClients(medic.labDir, 'steady');
  const startMs = performance.now();
  const getMinute = () => (performance.now() - startMs) / MINUTE_MS;
  try {
    for (let number = 0; ; number += 1) {
      usage.push({ minute: Math.round(getMinute()), ...(await readUsage(medic)) });
      saveResults(medic);
      if (getMinute() >= minutes) break;
      const fault = FAULTS[number % FAULTS.length] ?? '';
      const slotEnd = sleep(everyMinutes * MINUTE_MS);
      incidents.push(await runIncident({ medic, fault, seed: number, slotEnd }));
      process.stdout.write(`${JSON.stringify(incidents.at(-1))}\n`);
    }
  } finally {
    await clients.stop();
  }
  process.exitCode = hasPassed(medic) ? 0 : 1;
});
