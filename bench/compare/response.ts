import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { connectClient } from '../../app/client/connection.js';
import { type LabTickets, openLabTickets } from '../../app/eval/tickets.js';
import { readInstance } from '../../app/instance/process/instance.js';
import { pollUntil } from '../../chaos/poll-until.js';
import { runInMachine } from '../../lab/machines/machine-exec.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import { listNodesWithSnapshots } from '../../src/drift/snapshot/store.js';
import { openHomeStore } from '../../src/evidence/home.js';
import { type Checkouts, type Figures, pairFigures } from './figures.js';
import { servePolledAlerts } from './polled-alerts.js';
import { configure, decide, FAULTS, type Fault, GOOD_SETTING, HOST } from './response-faults.js';
import { serveScriptedModel } from './scripted-model.js';
import { APPS, SETUPS, type ServiceHosts, withServiceHosts } from './service-hosts.js';

const INTAKE = '127.0.0.1:29465';
const TOKEN = 'token-of-the-benchmark';
const POLLING = { withinMs: 240_000, everyMs: 2_000 };
/** About what a live model takes. An instant answer would find all of the ticket's reads still fresh. */
const THINK_MS = 7_000;
/** The time in which a person should be able to understand a plan. */
const READ_MS = 15_000;
/** An application, nginx and PostgreSQL. */
const ASKED_ABOUT = ['packs-0', 'packs-3', 'packs-4'];

interface Run {
  readonly dir: string;
  readonly model: Awaited<ReturnType<typeof serveScriptedModel>>;
  readonly alerts: Awaited<ReturnType<typeof servePolledAlerts>>;
}

/**
 * Measures Medic's own delays on a real host with five services. Each fault fires an alert, which Medic polls, and a
 * scripted model proposes the repair: twice an edit and a restart, and once the deletion of twelve firewall rules. Then
 * `medic investigate` gets three questions. Each figure is a mean, in milliseconds.
 */
export async function measureResponse(checkouts: Checkouts): Promise<Figures> {
  const measure = (checkout: string) => withServiceHosts([HOST], (hosts) => measureCheckout(checkout, hosts));
  const baseline = await measure(checkouts.baseline);
  return pairFigures({ baseline, current: await measure(checkouts.current) }, Math.round);
}

async function measureCheckout(checkout: string, { dir, listServices, writeConfig }: ServiceHosts) {
  for (const { unit } of APPS) await configure(dir, unit, GOOD_SETTING);
  const alerts = await servePolledAlerts();
  const subjects = listServices(HOST, 'packs').map((one) => ({ ...one, autonomy: 'ask' }));
  const config = writeConfig('medic', {
    subjects,
    tools: { alertmanager: { url: alerts.url } },
    alerts: { poll: true },
    anonymous: { approve: ['reversible'], subjects: ['all'] },
    intake: { listen: INTAKE, token: { env: 'INTAKE_TOKEN' } },
  });
  const services = SETUPS.packs.map((_, at) => `packs-${at}`);
  const home = join(dir, 'home');
  let standing: Fault | undefined;
  const model = await serveScriptedModel((text, tools) => decide(standing, text, tools), THINK_MS);
  const env = { ANTHROPIC_BASE_URL: model.url, ANTHROPIC_API_KEY: 'scripted-model-key', INTAKE_TOKEN: TOKEN };
  const options = { env, stdio: ['ignore', 2, 2], reject: false, forceKillAfterDelay: false } as const;
  const medic = (...args: string[]) =>
    execa(join(checkout, 'medic'), [...args, '--home', home, '--config', config], options);
  const up = medic('up');
  try {
    for (const name of services)
      await waitFor(`a snapshot of ${name}`, async () => {
        if (up.exitCode !== null) throw new Error(`The Medic in ${checkout} did not start.`);
        return (await listNodesWithSnapshots(openHomeStore(home), name))[0];
      });
    await waitFor('a poll of the alerts', async () => alerts.isPolled());
    const { client, connection } = await connectClient({ ...readInstance({ home }), withinMs: 30_000 });
    const samples: Record<string, number>[] = [];
    for (const fault of FAULTS) {
      standing = fault;
      samples.push(await repair({ dir, model, alerts }, fault, openLabTickets({ client, home }, fault.service)));
    }
    standing = undefined;
    await connection.close();
    for (const name of ASKED_ABOUT) samples.push(await ask(model, () => medic('investigate', `why is ${name} slow?`)));
    process.stderr.write(`${JSON.stringify(samples)}\n`);
    return average(samples);
  } finally {
    up.kill();
    await up;
    model.close();
    alerts.close();
  }
}

async function repair({ dir, model, alerts }: Run, fault: Fault, tickets: LabTickets) {
  const { kind, alertname, service } = fault;
  const reach = (phase: string) =>
    waitFor(`${service} to be ${phase}`, async () => (await tickets.list())?.find((one) => one.phase === phase));
  await fault.inject(dir);
  await sleep(POLLING.everyMs);
  const alert = { labels: { alertname, service, instance: HOST }, startsAt: new Date() };
  const alertMs = await alerts.fire(alert);
  await sleep(THINK_MS);
  const status = await reach('awaiting-approval');
  await sleep(READ_MS);
  const approvedMs = Date.now();
  await tickets.approve(status, 'trial', 'approved by the benchmark');
  await reach('verifying');
  if ((await runInMachine(dir, HOST, ['bash', '-ec', fault.command])).includes(fault.sign))
    throw new Error(`The plan of ${status.ticket} ran, but the fault still stands.`);
  alerts.clear();
  // Polls take most of a minute to confirm that an alert has ended.
  await forward({ ...alert, status: 'resolved', endsAt: new Date() });
  await reach('resolved');
  const timeline = await tickets.repository.timeline(status.ticket);
  for (const { at, type } of timeline)
    process.stderr.write(`${status.ticket} +${Date.parse(at) - alertMs} ms ${type}\n`);
  const findLastMs = (type: TimelineEvent['type']) =>
    Date.parse(timeline.findLast((one) => one.type === type)?.at ?? '');
  const requests = model.requests.filter(({ ticket }) => ticket === status.ticket);
  const planToCardMs = findLastMs('asked') - Number(requests.at(-1)?.atMs) - THINK_MS;
  return {
    polledAlertToRequestMs: Number(requests[0]?.atMs) - alertMs,
    planToCardMs,
    [`${kind}PlanToCardMs`]: planToCardMs,
    [`${kind}ApprovalToDoneMs`]: findLastMs('acted') - approvedMs,
  };
}

async function forward(alert: object): Promise<void> {
  const headers = { authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' };
  const body = JSON.stringify({ version: '4', alerts: [alert] });
  const response = await fetch(`http://${INTAKE}/intake/alertmanager`, { method: 'POST', headers, body });
  if (!response.ok) throw new Error(`The alert was refused: ${await response.text()}`);
}

async function ask({ requests }: Run['model'], investigate: () => Promise<{ readonly durationMs: number }>) {
  const before = requests.length;
  const { durationMs } = await investigate();
  if (requests.length === before) throw new Error('The question did not reach the model.');
  return { questionMs: durationMs - (requests.length - before) * THINK_MS };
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
