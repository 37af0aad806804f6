import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import type { RecallQuery } from '../src/knowledge/recall.js';
import { packageRoot } from '../src/util/package-root.js';
import { median } from '../src/util/statistics.js';

/*
 * Compares the CPU time that two built checkouts need to index and search the same 10,000 generated Markdown runbooks.
 * The checkouts take turns, each round in a new process, and the median round is reported.
 *
 *     node dist/bench/knowledge.js --against DIR > bench/results/knowledge.json
 */

const DOCUMENTS = 10_000;
const ROUNDS = 3;
const TOPICS = 'disk replica certificate connection memory queue leader backup latency snapshot lock'.split(' ');
const TASKS = ['index', 'twentySearches', 'recallForTicket'] as const;
type Round = Record<(typeof TASKS)[number], number>;

const { values } = parseArgs({ options: { against: { type: 'string' }, folder: { type: 'string' } } });
if (!values.against) throw new Error('--against must name the directory of another checkout.');
const result = values.folder ? await measure(values.against, values.folder) : compare(resolve(values.against));
process.stdout.write(`${JSON.stringify(result, null, 2)}\n`);

function compare(baseline: string) {
  const folder = mkdtempSync(join(tmpdir(), 'medic-knowledge-'));
  const run = (checkout: string): Round => {
    const args = [fileURLToPath(import.meta.url), '--against', checkout, '--folder', folder];
    return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' }));
  };
  try {
    for (let at = 0; at < DOCUMENTS; at++) writeFileSync(join(folder, `runbook-${at}.md`), buildRunbook(at));
    const rounds = Array.from({ length: ROUNDS }, () => [run(packageRoot()), run(baseline)] as const);
    const tasks = TASKS.map((task) => {
      const currentCpuMs = rounds.map(([one]) => one[task]);
      const baselineCpuMs = rounds.map(([, one]) => one[task]);
      return { task, currentCpuMs, baselineCpuMs, ratio: +(median(currentCpuMs) / median(baselineCpuMs)).toFixed(2) };
    });
    return { documents: DOCUMENTS, node: process.version, tasks };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function buildRunbook(at: number): string {
  const topic = (step: number) => TOPICS[Math.floor(at / step) % TOPICS.length];
  const steps = [3, 7, 13, 17, 19].map(
    (step) => `- Check the ${topic(step)} on db-${at % 200}, and set opt_${(at * step) % 997} if it is too high.`,
  );
  return `# The ${topic(1)} alert ${at}\n\n## Steps\n\n${steps.join('\n')}\n\n\`\`\`sh\nsystemctl reload app-${at % 50}\n\`\`\`\n`;
}

async function measure(checkout: string, folder: string): Promise<Round> {
  const url = pathToFileURL(join(checkout, 'dist/src/knowledge/knowledge.js')).href;
  const { createKnowledgeBase }: typeof import('../src/knowledge/knowledge.js') = await import(url);
  const knowledge = createKnowledgeBase(async () => folder);
  const index = await measureCpuMs(() => knowledge.read());
  const { search } = await knowledge.read();
  const twentySearches = await measureCpuMs(async () => {
    for (let at = 0; at < 20; at++) search.find(`${TOPICS[at % TOPICS.length]} opt_${at}`);
  });
  const now = '2026-12-24T09:00:00.000Z';
  const message = 'the replica on db-7 has high latency';
  const violations: RecallQuery['violations'] = [
    { invariant: 'lag', target: 'db-7', severity: 'high', message, fingerprint: 'lag', since: now },
  ];
  const recallForTicket = await measureCpuMs(() => knowledge.recall({ subject: 'db', violations, causes: [], now }));
  return { index, twentySearches, recallForTicket };
}

async function measureCpuMs(task: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await task();
  const { user, system } = process.cpuUsage(before);
  return Math.round((user + system) / 1000);
}
