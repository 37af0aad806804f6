import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import pLimit from 'p-limit';
import { getMeasuredCommit } from '../app/eval/commit.js';
import { createMedicOperator } from '../app/eval/medic.js';
import { identifyBinaries } from '../app/eval/provenance.js';
import type { ScoredTrial } from '../app/eval/scoring/record.js';
import { openSite, removeSite } from '../app/eval/site.js';
import { runTrial } from '../app/eval/trial.js';
import { getLabType } from '../chaos/labs.js';
import type { Fault } from '../chaos/protocol.js';
import { resolveNamedPrograms } from '../lab/machines/programs.js';
import type { TicketId } from '../src/domain/ids.js';
import { createArchive } from '../src/evidence/archive.js';

/*
 * Runs one trial of each fault in the given files, and writes the figures for these unlisted
 * faults. Each gets a new, small cluster on test hosts (local Linux containers), so this needs root. Without
 * `--pd-server` and `--tikv-server`, PD and TiKV are simulated. bench/unlisted.yaml runs the regression sets as a campaign.
 *
 *     node dist/bench/unlisted.js bench/unlisted/first-attempt.yaml --pd-server FILE --tikv-server FILE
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
const type = getLabType('tikv');
const { faults: all } = (await type.lab()).readFaults(positionals);
const faults = all.filter(({ name }) => values.only?.split(',').includes(name) ?? true);
if (faults.length === 0) throw new Error('No faults were selected. Pass a YAML fault file, or check --only.');
const reasoner = { kind: values.reasoner === 'claude' ? 'claude' : 'rules' } as const;
const folder = mkdtempSync(join(tmpdir(), 'medic-unlisted-'));
console.error(`tickets are kept in ${folder}`);

const ranOn = { pd: programs.pdServer ? 'real' : 'simulated', tikv: programs.tikvServer ? 'real' : 'simulated' };
const paths = {
  ...(programs.pdServer && { 'pd-server': programs.pdServer }),
  ...(programs.tikvServer && { 'tikv-server': programs.tikvServer }),
};
const binaries = await identifyBinaries(paths);
const header = {
  commit: getMeasuredCommit(),
  reasoner: reasoner.kind,
  ranOn,
  binaries,
  parallel: Number(values.parallel),
};
const campaign = { lab: 'machines', profile: 'real', demand: 'light', programs: paths } as const;
const trials: object[] = [];
await pLimit(header.parallel).map(faults, async (fault) => {
  trials.push(await measure(fault));
  console.log(JSON.stringify(trials.at(-1)));
  if (!values.out) return;
  mkdirSync(dirname(values.out), { recursive: true });
  writeFileSync(values.out, `${JSON.stringify({ ...header, trials }, null, 2)}\n`);
});

async function measure(fault: Fault): Promise<object> {
  const site = {
    type,
    campaign,
    folder: join(folder, fault.name),
    shape: { pds: fault.targets === 'store' ? 1 : 3, stores: 3 },
  };
  const record = await runTrial(
    { number: 1, fault: fault.name, arm: reasoner.kind, seed: 1 },
    {
      fault,
      folder: site.folder,
      demand: campaign.demand,
      operator: createMedicOperator(site.folder, { reasoner }),
      openSite: () => openSite(site),
      reportStep: () => undefined,
    },
  );
  await removeSite(site);
  return {
    fault: fault.name,
    ...(record.kind === 'void' ? { invalid: record.why } : await summarise(record, site.folder)),
  };
}

async function summarise(
  { rightEnd, claim, verdict, truth, troubles, changes, work, revertedDecoys = [], load1 }: ScoredTrial,
  dir: string,
) {
  const archive = createArchive({ home: join(dir, 'medic') });
  const tickets = await Promise.all(work.tickets.map((id) => archive.load(id as TicketId)));
  const events = tickets.flatMap((ticket) => ticket?.trail ?? []);
  const isRepair = rightEnd.kind === 'repaired';
  return {
    expect: isRepair ? 'repair' : 'leave',
    phases: tickets.map((ticket) => ticket?.phase),
    diagnosis: claim.diagnosis ?? null,
    isCauseNamed: verdict.parts.diagnosed,
    isRight: isRepair
      ? work.provenMs !== null && truth === 'gone'
      : truth === 'present' && (claim.end === 'handed-over' || (claim.end === 'cleared' && verdict.parts.diagnosed)),
    isFaultPresent: truth !== 'gone',
    revertedDecoys,
    troubles,
    changes,
    steps: events.flatMap((event) =>
      event.type === 'acted' ? `${event.outcome}: ${event.command.slice(0, 300)}` : [],
    ),
    approvals: events.filter((event) => event.type === 'decided').length,
    modelTurns: events.filter((event) => event.type === 'thought' && event.model !== null).length,
    tokens: work.tokens,
    detectMs: work.detectMs,
    ticketToVerifiedMs: work.provenMs && work.provenMs - (work.detectMs ?? 0),
    load1,
  };
}
