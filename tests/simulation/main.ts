import { randomInt } from 'node:crypto';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { gunzipSync, gzipSync } from 'node:zlib';
import { Command, InvalidArgumentError } from '@commander-js/extra-typings';
import { parse, stringify } from 'yaml';
import type { Costs } from './checker/bounds.js';
import type { Breach } from './checker/facts.js';
import { listPages } from './checker/paging.js';
import { listViolations, PROMISES } from './checker/promises.js';
import { generateHistory, shrink } from './generate.js';
import { describeHistory, formatTime, type History } from './history.js';
import type { RunRecord } from './record.js';
import { runHistory } from './run.js';

/** `kept-histories.yaml` explains the further keys. */
interface Trial extends History {
  readonly limits?: Partial<Costs>;
  readonly repairs?: number;
  readonly maxPages?: number;
}

const KEPT: Record<string, Trial> = parse(readFileSync(new URL('kept-histories.yaml', import.meta.url), 'utf8'));

function toNumber(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('It must be a whole number of at most nine digits.');
  return Number(text);
}

const command = new Command('npm run simulate --')
  .option(
    '--seed <seeds...>',
    'the first seed, or several seeds (default: a random one)',
    (text, seeds: number[]) => [...seeds, toNumber(text)],
    [],
  )
  .option('--count <number>', 'run this many seeds', toNumber)
  .option('--minutes <number>', 'run seeds for this long', toNumber)
  .option('--kept [names...]', 'run the kept histories, or those named')
  .option('--shrink [kind]', 'shorten each history that fails, keeping its first violation or the one named')
  .option('--verbose', 'print the events, notifications and timelines in order, and then the tickets')
  .option('--json <file>', 'write one line for each history, with its violations and costs')
  .option('--save <folder>', 'keep what happened in each history')
  .option('--load <folder>', 'judge what --save has kept, instead of running Medic')
  .parse();
const options = command.opts();

function* listTrials(): Iterable<[string, Trial]> {
  const { kept, seed: given, minutes = Infinity } = options;
  for (const name of kept === true ? Object.keys(KEPT) : (kept ?? []))
    yield [`--kept ${name}`, KEPT[name] ?? command.error(`The kept histories are ${Object.keys(KEPT).join(', ')}.`)];
  const count = options.count ?? (options.minutes ? Infinity : given.length || Number(!kept));
  let seed = randomInt(1e8);
  for (let at = 0; at < count && process.uptime() < minutes * 60; at += 1) {
    seed = given[at] ?? seed + 1;
    yield [`--seed ${seed}`, generateHistory(seed)];
  }
}

async function getRecord(name: string, trial: Trial): Promise<RunRecord> {
  const file = `${name.slice(2).replace(' ', '-')}.gz`;
  if (options.load) return deserialize(gunzipSync(readFileSync(join(options.load, file))));
  const record = await runHistory(trial);
  if (options.save) writeFileSync(join(options.save, file), gzipSync(serialize(record)));
  return record;
}

const measure = (record: RunRecord) => ({
  seconds: record.endS,
  faults: new Set(record.stands.map(({ cause }) => cause)).size,
  tickets: new Set(record.views.map(({ ticket }) => ticket)).size,
  repairs: record.stands.filter(({ isRepaired }) => isRepaired).length,
  pages: listPages(record).length,
  modelCalls: record.modelCalls.length,
});

function judge(record: RunRecord, trial: Trial): Breach[] {
  const { repairs, pages } = measure(record);
  const { repairs: wanted = repairs, maxPages = Infinity } = trial;
  const violations = listViolations(record, trial.limits);
  if (repairs !== wanted)
    violations.push({ kind: 'repairs', atS: record.endS, text: `${repairs} instead of ${wanted}` });
  if (pages > maxPages)
    violations.push({ kind: 'pages', atS: record.endS, text: `${pages}; the limit is ${maxPages}` });
  return violations;
}

function printLog({ log, views }: RunRecord): void {
  for (const { atS, source, text } of log.toSorted((a, b) => a.atS - b.atS))
    console.log(`${formatTime(atS)} ${source.padEnd(10)} ${text}`);
  for (const { ticket, phase, text } of views.filter(({ toS }) => toS === Infinity))
    console.log(`\n${ticket} ${phase}\n${text}`);
}

function printFailure(title: string, history: History, violations: readonly Breach[]): void {
  const found = violations.map(({ kind, atS, text }) => `${formatTime(atS)} VIOLATION ${kind}: ${text}`);
  console.log([title, ...describeHistory(history), ...found].join('\n  '));
}

async function printShrunk(trial: Trial, violations: readonly Breach[]): Promise<void> {
  let violation = violations.find(({ kind }) => options.shrink === true || kind.startsWith(String(options.shrink)));
  if (!violation) return;
  const short = await shrink(trial, async (candidate) => {
    const same = judge(await runHistory(candidate), trial).find(({ kind }) => kind === violation?.kind);
    violation = same ?? violation;
    return same !== undefined;
  });
  printFailure('Shrunk:', short, [violation]);
  const events = short.events.map((event) => `    - ${stringify(event, { collectionStyle: 'flow', lineWidth: 0 })}`);
  const keys = (['pageForAlerts', 'workers', 'maxHistoryEvents', 'upgradeAtS', 'minUp', 'approvesAlone'] as const).map(
    (key) => (short[key] ? `  ${key}: ${short[key]}\n` : ''),
  );
  console.log(`To keep it:\n${keys.join('')}  events:\n${events.join('')}`);
}

if (options.json) writeFileSync(options.json, '');
if (options.save) mkdirSync(options.save, { recursive: true });
const totals = { passed: 0, failed: 0, seconds: 0, faults: 0, tickets: 0, repairs: 0, pages: 0, modelCalls: 0 };
const kinds: string[] = [];
for (const [name, trial] of listTrials()) {
  const record = await getRecord(name, trial);
  const violations = judge(record, trial);
  const figures = measure(record);
  totals[violations.length > 0 ? 'failed' : 'passed'] += 1;
  for (const key of Object.keys(figures) as (keyof typeof figures)[]) totals[key] += figures[key];
  if (options.json) appendFileSync(options.json, `${JSON.stringify({ history: name, ...figures, violations })}\n`);
  kinds.push(...violations.map(({ kind }) => kind));
  if (options.verbose) printLog(record);
  if (violations.length > 0) printFailure(`FAILED npm run simulate -- ${name}`, trial, violations);
  if (options.shrink) await printShrunk(trial, violations);
}

const { passed, failed, seconds, faults, repairs, tickets, pages, modelCalls } = totals;
const { user, system } = process.cpuUsage();
console.log(`\n${(seconds / 3_600).toFixed(1)} simulated hours in ${Math.round((user + system) / 1e6)} s of CPU time`);
console.log(
  `${faults} faults, ${tickets} tickets, ${repairs} repairs, ${pages} pages, ${modelCalls} model calls. Violations:`,
);
for (const name of [...Object.keys(PROMISES), 'crash'])
  console.log(`  ${name.padEnd(15)} ${kinds.filter((kind) => kind.startsWith(name)).length}`);
console.log(`${passed} passed, ${failed} failed, 0 skipped`);
process.exitCode = failed > 0 ? 1 : 0;
