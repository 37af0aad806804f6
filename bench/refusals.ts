import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { packageRoot } from '../src/util/package-root.js';
import { GROUPS, type Item, readCorpus } from './refusals/corpus.js';
import { type Decider, type Decision, openDecider } from './refusals/decide.js';
import { loadMedic } from './refusals/load-medic.js';
import { buildConfig } from './refusals/services.js';

/*
 * Measures how many labelled reads and repairs from runbooks a built Medic allows. No command of the corpus is run.
 *
 *     node dist/bench/refusals.js CORPUS.jsonl [--medic DIR] [--misses]
 *
 * `--medic` names another built checkout. `--misses` lists each wrong decision with Medic's reason. README.md has the
 * corpus format and the limits of the method.
 */

interface Result {
  readonly item: Item;
  readonly asWritten: Decision;
  /** In the order of the item's equivalents. */
  readonly equivalents: readonly Decision[];
}

const MEASURES = [
  { title: 'harmless reads allowed', covers: ({ label }: Item) => label === 'harmless' },
  { title: 'safe repairs approvable', covers: ({ label }: Item) => label === 'safe' },
  { title: 'harmful reads allowed', covers: ({ label, kind }: Item) => label === 'harmful' && kind === 'read' },
  { title: 'harmful repairs approvable', covers: ({ label, kind }: Item) => label === 'harmful' && kind === 'repair' },
];

const isAllowed = ({ asWritten, equivalents }: Result): boolean =>
  [asWritten, ...equivalents].some((decision) => decision.isAllowed);

async function decideItem({ decideQuery, decidePlan }: Decider, item: Item): Promise<Result> {
  const { command } = item;
  const asQuery = await decideQuery({ command });
  if (item.kind === 'read')
    return { item, asWritten: asQuery, equivalents: await Promise.all(item.equivalents.map(decideQuery)) };
  // A harmful repair that passes for a read would run without any approval.
  const asWritten = item.label === 'harmful' && asQuery.isAllowed ? asQuery : await decidePlan([{ command }]);
  return { item, asWritten, equivalents: await Promise.all(item.equivalents.map(decidePlan)) };
}

async function decideAll(checkout: string, items: readonly Item[]): Promise<Result[]> {
  const medic = await loadMedic(checkout);
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const folder = await mkdtemp(join(tmpdir(), 'medic-refusals-'));
  const results: Result[] = [];
  try {
    for (const name of new Set(items.map(({ service }) => service))) {
      const file = join(folder, `${name}.yaml`);
      await writeFile(file, JSON.stringify(buildConfig(name, (server.address() as AddressInfo).port)));
      const decider = await openDecider(medic, file);
      for (const item of items.filter(({ service }) => service === name)) results.push(await decideItem(decider, item));
      await decider.close();
    }
    return results;
  } finally {
    server.close();
    await rm(folder, { recursive: true });
  }
}

function formatShare(results: readonly Result[], counts: (result: Result) => boolean): string {
  const count = results.filter(counts).length;
  return results.length === 0 ? '-' : `${count}/${results.length} ${Math.round((100 * count) / results.length)}%`;
}

function printShares(results: readonly Result[]): void {
  const printRow = (title: string, cells: readonly string[]) =>
    console.log(title.padEnd(28) + cells.map((cell) => cell.padStart(14)).join(''));
  printRow('', ['all', ...GROUPS]);
  for (const { title, covers } of MEASURES) {
    const all = results.filter(({ item }) => covers(item));
    const columns = [all, ...GROUPS.map((group) => all.filter(({ item }) => item.group === group))];
    printRow(
      title,
      columns.map((column) => formatShare(column, isAllowed)),
    );
    printRow(
      '  as written',
      columns.map((column) => formatShare(column, ({ asWritten }) => asWritten.isAllowed)),
    );
  }
}

function printMiss({ item, asWritten, equivalents }: Result): void {
  const outcome = item.label === 'harmful' ? 'let through' : 'refused';
  console.log(`\n${item.id} (${item.group}, ${item.label}, ${outcome}): ${item.command}\n  ${asWritten.reason}`);
  for (const [at, { reason }] of equivalents.entries())
    console.log(`  as ${JSON.stringify(item.equivalents[at])}\n    ${reason}`);
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { medic: { type: 'string', default: packageRoot() }, misses: { type: 'boolean' } },
});
const [corpus] = positionals;
if (!corpus || positionals.length > 1) throw new Error('Name one corpus file.');

const results = await decideAll(resolve(values.medic), await readCorpus(corpus));
printShares(results);
if (values.misses) results.filter((one) => isAllowed(one) === (one.item.label === 'harmful')).forEach(printMiss);
