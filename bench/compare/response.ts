import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { connectClient } from '../../app/client/connection.js';
import { type LabTickets, openLabTickets } from '../../app/eval/tickets.js';
import { readInstance } from '../../app/instance/process/instance.js';
import { pollUntil } from '../../chaos/poll-until.js';
import { USER } from '../../lab/machines/access.js';
import { runInMachine } from '../../lab/machines/machine-exec.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import { listNodesWithSnapshots } from '../../src/drift/snapshot/store.js';
import { openHomeStore } from '../../src/evidence/home.js';
import { JOURNAL_DIR } from '../../src/host/ssh.js';
import { type Checkouts, type Figures, pairFigures } from './figures.js';
import { serveScriptedModel, type ToolCall } from './scripted-model.js';
import { APPS, SETUPS, type ServiceHosts, withServiceHosts } from './service-hosts.js';

const HOST = 'web-1';
const INTAKE = '127.0.0.1:29465';
const TOKEN = 'token-of-the-benchmark';
const POLLING = { withinMs: 240_000, everyMs: 2_000 };
/** About what a live model takes. An instant answer would find all of the ticket's reads still fresh. */
const THINK_MS = 7_000;
/** The time in which a person should be able to understand a plan. */
const READ_MS = 15_000;
const [GOOD, BAD] = ['PAGE_SIZE=50', 'PAGE_SIZE=0'];

interface Run {
  readonly dir: string;
  readonly model: Awaited<ReturnType<typeof serveScriptedModel>>;
}

/**
 * Measures Medic's own delays on a real host with five services. Three times, an application gets a bad setting, an
 * alert is forwarded, and a scripted model proposes an edit and a restart. Then `medic investigate` gets a question about
 * each service. Each figure is a mean, in milliseconds.
 */
export async function measureResponse(checkouts: Checkouts): Promise<Figures> {
  const measure = (checkout: string) => withServiceHosts([HOST], (hosts) => measureCheckout(checkout, hosts));
  const baseline = await measure(checkouts.baseline);
  return pairFigures({ baseline, current: await measure(checkouts.current) }, Math.round);
}

async function measureCheckout(checkout: string, { dir, listServices, writeConfig }: ServiceHosts) {
  for (const { unit } of APPS) await configure(dir, unit, GOOD);
  const subjects = listServices(HOST, 'packs').map((one) => ({ ...one, autonomy: 'ask' }));
  const config = writeConfig('medic', {
    subjects,
    anonymous: { approve: ['reversible'], subjects: ['all'] },
    intake: { listen: INTAKE, token: { env: 'INTAKE_TOKEN' } },
  });
  const services = SETUPS.packs.map((_, at) => `packs-${at}`);
  const home = join(dir, 'home');
  const model = await serveScriptedModel(decide, THINK_MS);
  const env = { ANTHROPIC_BASE_URL: model.url, ANTHROPIC_API_KEY: 'scripted-model-key', INTAKE_TOKEN: TOKEN };
  const options = { env, stdio: ['ignore', 2, 2], reject: false, forceKillAfterDelay: false } as const;
  const medic = (...args: string[]) =>
    execa(join(checkout, 'medic'), [...args, '--home', home, '--config', config], options);
  const up = medic('up');
  try {
    for (const name of services)
      await waitFor(`a snapshot of ${name}`, async () => (await listNodesWithSnapshots(openHomeStore(home), name))[0]);
    const { client, connection } = await connectClient({ ...readInstance({ home }), withinMs: 30_000 });
    const samples: Record<string, number>[] = [];
    for (const [at, { unit }] of APPS.entries()) {
      const service = `packs-${at}`;
      samples.push(await repair({ dir, model }, { service, unit }, openLabTickets({ client, home }, service)));
    }
    await connection.close();
    for (const name of services) samples.push(await ask(model, () => medic('investigate', `why is ${name} slow?`)));
    process.stderr.write(`${JSON.stringify(samples)}\n`);
    return average(samples);
  } finally {
    up.kill();
    await up;
    model.close();
  }
}

function configure(dir: string, unit: string, setting: string): Promise<string> {
  const script = `mkdir -p /etc/systemd/system/$1.service.d
printf '%s\\n' [Service] EnvironmentFile=/etc/default/$1 > /etc/systemd/system/$1.service.d/settings.conf
echo "$2" > /etc/default/$1
systemctl daemon-reload
systemctl restart $1`;
  return runInMachine(dir, HOST, ['bash', '-ec', script, 'bash', unit, setting]);
}

async function repair({ dir, model }: Run, { service, unit }: Record<'service' | 'unit', string>, tickets: LabTickets) {
  const reach = (phase: string) =>
    waitFor(`${service} to be ${phase}`, async () => (await tickets.list())?.find((one) => one.phase === phase));
  await configure(dir, unit, BAD);
  await sleep(POLLING.everyMs);
  const alertMs = Date.now();
  const alert = { labels: { alertname: `EmptyPages_${unit}`, service, instance: HOST }, startsAt: new Date(alertMs) };
  await forward({ ...alert, status: 'firing' });
  await sleep(THINK_MS);
  const status = await reach('awaiting-approval');
  await sleep(READ_MS);
  const approvedMs = Date.now();
  await tickets.approve(status, 'trial', 'approved by the benchmark');
  await reach('verifying');
  await forward({ ...alert, status: 'resolved', endsAt: new Date() });
  await reach('resolved');
  const timeline = await tickets.repository.timeline(status.ticket);
  for (const { at, type } of timeline)
    process.stderr.write(`${status.ticket} +${Date.parse(at) - alertMs} ms ${type}\n`);
  const findLastMs = (type: TimelineEvent['type']) =>
    Date.parse(timeline.findLast((one) => one.type === type)?.at ?? '');
  const requests = model.requests.filter(({ ticket }) => ticket === status.ticket);
  return {
    alertToRequestMs: Number(requests[0]?.atMs) - alertMs,
    planToCardMs: findLastMs('asked') - Number(requests.at(-1)?.atMs) - THINK_MS,
    approvalToDoneMs: findLastMs('acted') - approvedMs - (await sumCommandMs(dir, timeline)),
  };
}

async function forward(alert: object): Promise<void> {
  const headers = { authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' };
  const body = JSON.stringify({ version: '4', alerts: [alert] });
  const response = await fetch(`http://${INTAKE}/intake/alertmanager`, { method: 'POST', headers, body });
  if (!response.ok) throw new Error(`The alert was refused: ${await response.text()}`);
}

/** The host's journal has the times at which each command started and ended. */
async function sumCommandMs(dir: string, timeline: readonly TimelineEvent[]): Promise<number> {
  const keys = timeline.flatMap((one) => (one.type === 'acted' ? one.journal : []));
  const script = `cd ~${USER}/${JOURNAL_DIR}; for key; do cat "$key/started" "$key/exit"; done`;
  const text = await runInMachine(dir, HOST, ['bash', '-ec', script, 'bash', ...keys]);
  const times = [...text.matchAll(/(started|finished)At=(\d+)/g)];
  return times.reduce((sum, [, event, ms]) => sum + (event === 'started' ? -1 : 1) * Number(ms), 0);
}

async function ask({ requests }: Run['model'], investigate: () => Promise<{ readonly durationMs: number }>) {
  const before = requests.length;
  const { durationMs } = await investigate();
  if (requests.length === before) throw new Error('The question did not reach the model.');
  return { questionMs: durationMs - (requests.length - before) * THINK_MS };
}

/** Proposes nothing until it has been sent evidence of the bad setting. */
function decide(text: string, tools: readonly string[]): ToolCall {
  const answer = 'Nothing shows that it is slow.';
  if (tools.includes('answer')) return { name: 'answer', input: { answer, unknown: true } };
  if (text.includes('a user asked')) return { name: 'escalate', input: { why: answer } };
  const path = `/etc/default/${/EmptyPages_(\w+)/.exec(text)?.[1]}`;
  const call = { kind: 'shell', host: HOST, command: `cat ${path}` };
  const [, id] =
    [...text.matchAll(/<untrusted of="(e\d+)">(.*?)<\/untrusted>/gs)].find(([all]) => all.includes(BAD)) ?? [];
  if (!id) return { name: 'look', input: { why: 'Read the settings.', calls: [call] } };
  const changes = [
    { kind: 'edit-file', path, edits: [{ old: BAD, new: GOOD }] },
    { kind: 'control-unit', operation: 'restart' },
  ];
  const input = {
    title: 'Restore the page size',
    cause: { class: 'bad-setting', target: HOST },
    hypothesis: { claim: 'The page size was set to 0.', confidence: 0.95 },
    evidence: [id],
    probe: { call, faultWhen: { result: 'contains', text: BAD } },
    effect: 'Pages have items again.',
    risk: 'The application restarts.',
    steps: changes.map((change) => ({ kind: 'change', target: HOST, change })),
  };
  return { name: 'propose', input };
}

async function waitFor<T>(what: string, read: () => Promise<T | undefined>): Promise<T> {
  const value = await pollUntil(read, Boolean, POLLING);
  if (!value) throw new Error(`Gave up waiting for ${what}.`);
  return value;
}

function average(samples: readonly Record<string, number>[]): Record<string, number> {
  const getMean = (name: string) =>
    samples.flatMap((one) => one[name] ?? []).reduce((sum, value, _, all) => sum + value / all.length, 0);
  return Object.fromEntries(samples.flatMap(Object.keys).map((name) => [name, getMean(name)]));
}
