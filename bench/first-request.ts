import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { json } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { parse } from 'yaml';
import type { TicketId } from '../src/domain/ids.js';
import { createArchive } from '../src/evidence/archive.js';
import { packageRoot } from '../src/util/package-root.js';

/*
 * Compares the size of the first request that two built checkouts send to the model for the same archived tickets.
 * Each checkout reruns a ticket's first turn against a local server, which keeps the request and rejects it.
 *
 *     node dist/bench/first-request.js --against DIR [--home HOME]... [--save DIR]
 *
 * Without `--home`, it uses the tickets in first-request.yaml, and fails if a request lacks its deciding evidence.
 * `--save` keeps the requests.
 */

const COUNTING =
  "Claude's tokenizer is not public, so these are not billed tokens. `characters` is the length of the system prompt, " +
  'the tools as compact JSON, and the first message. `tokens` estimates them: one for each word of up to 8 letters, 3 digits, ' +
  '3 adjacent punctuation marks or line break. Neither includes the fixed text that the API adds when tools are used.';
const PIECE = /\p{L}{1,8}|\d{1,3}|[^\s\p{L}\d]{1,3}|\n+/gu;

interface Request {
  readonly system: readonly { readonly text: string }[];
  readonly tools: readonly unknown[];
  readonly messages: readonly { readonly content: readonly { readonly text?: string; readonly content?: string }[] }[];
}

const { values } = parseArgs({
  options: { against: { type: 'string' }, home: { type: 'string', multiple: true }, save: { type: 'string' } },
});
if (!values.against) throw new Error('--against must name the directory of another checkout.');
const checkouts = { current: packageRoot(), baseline: resolve(values.against) };

const received: Request[] = [];
const server = createServer((request, response) => {
  void json(request).then((body) => {
    received.push(body as Request);
    response.writeHead(403).end();
  });
}).listen(0, '127.0.0.1');
await once(server, 'listening');
const platform = { type: 'anthropic', apiKey: { env: 'BENCH_KEY' } } as const;
process.env.BENCH_KEY = 'unused';
process.env.ANTHROPIC_BASE_URL = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

/** Returns `null` if the ticket has no recorded turn. */
async function captureFirstRequest(checkout: string, home: string, ticket: TicketId): Promise<Request | null> {
  const load = <T>(path: string) => import(pathToFileURL(join(checkout, 'dist', `${path}.js`)).href) as Promise<T>;
  const { createRerunReasoner } = await load<typeof import('../app/cli/rerun-reasoner.js')>('app/cli/rerun-reasoner');
  const { loadArchivedTurns } =
    await load<typeof import('../app/replay/recorded-turns.js')>('app/replay/recorded-turns');
  const { rerunTurns } = await load<typeof import('../app/replay/rerun-turns.js')>('app/replay/rerun-turns');
  const { loadArchivedRecording } =
    await load<typeof import('../app/replay/whatif/recording.js')>('app/replay/whatif/recording');
  const { createFileStore } = await load<typeof import('../src/evidence/file-store.js')>('src/evidence/file-store');

  const archive = createArchive({ home });
  const archived = await archive.load(ticket);
  const recording = archived && (await loadArchivedRecording(archived, archive));
  if (!recording) return null;
  const evidence = { ...createFileStore({ home }), put: async () => ({ sha256: '', bytes: 0 }) };
  const { reasoner } = await createRerunReasoner({
    reasoner: { kind: 'claude' },
    claude: { platform },
    home,
    recording,
    evidence,
    session: { client: null, why: 'no instance is needed' } as never,
    wrapBudget: () => ({ reserve: async () => ({ granted: true }), settle: async () => {} }),
  });
  const turns = await loadArchivedTurns(archive, ticket);
  await rerunTurns(turns.slice(0, 1), { reasoner, promptSha: '', evidence, tries: 1 });
  return received.splice(0)[0] ?? null;
}

const getMessageText = ({ messages }: Request): string =>
  messages
    .flatMap(({ content }) => content.map((block) => block.text ?? block.content ?? JSON.stringify(block)))
    .join('\n');

function measure(request: Request) {
  const { system, tools } = request;
  const parts = {
    system: system.map(({ text }) => text).join('\n'),
    tools: JSON.stringify(tools),
    message: getMessageText(request),
  };
  const all = Object.values(parts).join('');
  const lengths = Object.fromEntries(Object.entries(parts).map(([name, text]) => [name, text.length]));
  return { ...lengths, characters: all.length, tokens: all.match(PIECE)?.length ?? 0 };
}

interface Trial {
  readonly ticket: TicketId;
  readonly about?: string;
  readonly home: string;
  /** The same fault as the other checkout recorded it. Defaults to `home`. */
  readonly baselineHome?: string;
  readonly evidence?: readonly string[];
}

async function compareTicket({ ticket, about, home, baselineHome = home, evidence = [] }: Trial, number: number) {
  const current = await captureFirstRequest(checkouts.current, home, ticket);
  const baseline = await captureFirstRequest(checkouts.baseline, baselineHome, ticket);
  if (!current || !baseline) return { ticket, skipped: 'a checkout sent no request' };
  if (values.save) {
    mkdirSync(values.save, { recursive: true });
    writeFileSync(join(values.save, `${number}.json`), JSON.stringify({ ticket, current, baseline }));
  }
  const [now, before] = [measure(current), measure(baseline)];
  const getRatio = (unit: 'characters' | 'tokens') => Number((now[unit] / before[unit]).toFixed(3));
  return {
    ticket,
    about,
    missing: evidence.filter((text) => !getMessageText(current).includes(text)),
    current: now,
    baseline: before,
    ratio: { characters: getRatio('characters'), tokens: getRatio('tokens') },
  };
}

const ARCHIVES = ['compatibility/0.4.0/stored-home.tar.gz', 'tickets/web-host.tar.gz'];

function unpackTrials(folder: string): Trial[] {
  for (const archive of ARCHIVES)
    execFileSync('tar', ['-xzf', join(packageRoot(), 'tests/fixtures', archive), '-C', folder]);
  const trials: Trial[] = parse(readFileSync(join(packageRoot(), 'bench/first-request.yaml'), 'utf8'));
  return trials.map(({ home, baselineHome = home, ...trial }) => ({
    ...trial,
    home: join(folder, home),
    baselineHome: join(folder, baselineHome),
  }));
}

async function listTrials(homes: readonly string[]): Promise<Trial[]> {
  const list = async (home: string) => (await createArchive({ home }).ids()).map((ticket) => ({ ticket, home }));
  return (await Promise.all(homes.map(list))).flat();
}

const scratch = mkdtempSync(join(tmpdir(), 'medic-first-request-'));
try {
  const tickets = [];
  for (const trial of values.home ? await listTrials(values.home) : unpackTrials(scratch))
    tickets.push(await compareTicket(trial, tickets.length + 1));
  process.stdout.write(`${JSON.stringify({ bench: 'first-request', counting: COUNTING, tickets }, undefined, 2)}\n`);
  if (!values.home && tickets.some(({ missing }) => missing?.length !== 0)) process.exitCode = 1;
} finally {
  server.close();
  rmSync(scratch, { recursive: true });
}
