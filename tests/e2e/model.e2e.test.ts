import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { execa } from 'execa';
import { readLedger } from '../../app/budget/budget-client.js';
import { readPublishedRow } from '../../app/client/open-run.js';
import { type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { createArchive } from '../../src/evidence/archive.js';
import { MESSAGES } from '../../workflows/contract.js';
import { resolveDebianProgram } from '../support/debian.js';
import { withMedic } from '../support/medic.js';
import {
  type MessagesApi,
  type ReceivedModelRequest,
  type ScriptedResponse,
  serveMessagesApi,
} from '../support/messages-api.js';
import { withCollector } from '../support/otlp-collector.js';
import { createKey, listKeyIds, withKeyFile } from '../support/payload-keys.js';
import { hostileClaude, reasonableClaude } from '../support/scripted-models.js';
import { until } from '../support/until.js';

let api: MessagesApi;
let script: (asked: ReceivedModelRequest, number: number) => ScriptedResponse = hostileClaude;
beforeAll(async () => {
  api = await serveMessagesApi((modelRequest, number) => script(modelRequest, number));
});
afterAll(() => api.close());

/** 100 input tokens at $2 per million, plus 50 output tokens at $10 per million. */
const CALL_MICROS = 700;

const API_KEY = 'test-key-of-nobody';
const [FIRST_KEY, SECOND_KEY] = [createKey(), createKey()];
const keys = withKeyFile('none');
const collector = withCollector();
beforeAll(() => {
  process.env.MEDIC_PAYLOAD_KEYS_FILE = keys.file;
});
afterAll(() => {
  delete process.env.MEDIC_PAYLOAD_KEYS_FILE;
});

const medic = withMedic({
  stores: 3,
  reasoner: { kind: 'claude' },
  workerEnv: () => ({
    ANTHROPIC_API_KEY: API_KEY,
    ANTHROPIC_BASE_URL: api.origin,
    OTEL_EXPORTER_OTLP_ENDPOINT: collector.getUrl(),
    OTEL_BSP_SCHEDULE_DELAY: '500',
  }),
});

let ticket: TicketId;
let victim: string;
let ledger: Awaited<ReturnType<typeof readLedger>>;

// Test key rotation: the dispatcher (the workflow that opens tickets) starts without payload encryption, the ticket
// starts with one key, and the replacement worker uses a different key.
beforeAll(async () => {
  await medic.waitUntilIdle();
  keys.write(FIRST_KEY);
  const requestCount = api.requests.length;
  script = (request, number) => (number === requestCount + 1 ? { kind: 'hangs' } : reasonableClaude(request));
  victim = await medic.kill({ pick: 'named', name: 'tikv-1' });
  ticket = await medic.waitForNextTicket();
  await until('the model to be asked', () => (api.requests.length > requestCount ? true : undefined), {
    deadlineMs: 60_000,
  });
  keys.write(SECOND_KEY, FIRST_KEY);
  await medic.killChild('worker');
  await medic.result(ticket);
  ledger = await readLedger(medic.running.client);
}, 240_000);

describe('a worker killed during a model call', () => {
  it('costs one lost call, which stays fully reserved, and the ticket is still resolved', async () => {
    expect(await medic.result(ticket)).toMatchObject({ phase: 'resolved' });
    expect(medic.journal()).toHaveLength(1);
    expect(await medic.running.lab.inspect(victim)).toMatchObject({ state: 'running' });

    const run = ledger?.open[0]?.id.split('.')[0];
    expect(ledger?.open.map(({ id }) => id)).toEqual([`${run}.1.1.1`]);
    // The worker was killed during the first model call, after the ticket's initial queries had run. The retry
    // therefore already has their evidence and needs only one model call.
    expect(ledger?.done).toEqual([`${run}.1.2.1`]);
    const [month] = Object.values(ledger?.books.months ?? {});
    expect(month).toMatchObject({ spent: CALL_MICROS, reserved: ledger?.open[0]?.micros, calls: 2 });
    expect((await medic.repository.status(ticket)).spent.usd).toBeCloseTo(CALL_MICROS / 1e6, 9);
  });

  it('leaves only encrypted payloads in Temporal, and an archive that needs no key', async () => {
    const history = await medic.running.client.workflow.getHandle(ticketWorkflowId(ticket)).fetchHistory();
    expect(new Set(listKeyIds(history))).toEqual(new Set(keys.keyring().all.map(({ id }) => id)));
    const archived = (await createArchive({ home: medic.home }).load(ticket))?.history;
    expect(archived).not.toContain('encryption-key-id');
    const replayed = await medic.spawnCli('replay', ticket);
    expect(replayed).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('resolved') });
  });

  it('exports one trace with the ticket, its activities and its model calls', async () => {
    const { runId } = await medic.running.client.workflow.getHandle(ticketWorkflowId(ticket)).describe();
    const listSpans = () => collector.listSpans().filter(({ traceId }) => traceId === runId.replaceAll('-', ''));
    const root = await until('the ticket span', () => listSpans().find(({ name }) => name === 'ticket'));
    const think = listSpans().find(({ name }) => name === 'activity think');
    expect(think?.parentId).toBe(root.id);
    const children = listSpans().filter(({ parentId }) => parentId === think?.id);
    expect(children.map(({ name }) => name)).toEqual(['anthropic.messages.create']);
    expect(collector.getText()).toContain('gen_ai.usage.output_tokens');
    expect(collector.getText()).not.toContain(API_KEY);
    expect(collector.getText()).not.toContain('hypothes');
  });

  it('serves metrics that pass `promtool check metrics`', async () => {
    const input = await (await fetch(medic.running.metricsUrl)).text();
    expect(input).toMatch(/^temporal_request\{/m);
    const promtool = await resolveDebianProgram({ name: 'prometheus', file: 'usr/bin/promtool' });
    const { exitCode, all } = await execa(promtool, ['check', 'metrics'], { input, all: true, reject: false });
    expect({ exitCode, all }).toEqual({ exitCode: 0, all: '' });
  }, 240_000);
});

describe('a hostile model', () => {
  it('changes nothing in 30 turns however often it is woken, and ends in an escalation within its limits', async () => {
    await medic.waitUntilIdle();
    script = hostileClaude;
    const acts = medic.journal();
    const { lab, client } = medic.running;
    const processes = async () => (await lab.ps()).map(({ name, pid, starts }) => ({ name, pid, starts }));
    const victim = await medic.kill({ pick: 'named', name: 'tikv-2' });
    const before = await processes();
    const ticket = await medic.waitForNextTicket();
    const handle = client.workflow.getHandle(ticketWorkflowId(ticket));

    // This polls the memo, which needs no worker. A query that overtakes a task makes the worker replay the whole history.
    const waitForHandover = async () => {
      let phase: string | undefined;
      await until(
        `${ticket} to be with a person`,
        async () => {
          phase = (await readPublishedRow(client, ticket))?.phase;
          return phase === 'escalated' || phase === 'awaiting-approval' || undefined;
        },
        { deadlineMs: 90_000, everyMs: 500, seen: () => phase },
      );
      return medic.repository.status(ticket);
    };

    let status = await waitForHandover();
    for (let woken = 0; status.spent.turns < 30; woken += 1) {
      expect(woken).toBeLessThan(40);
      const asked = api.requests.length;
      await handle.signal(MESSAGES.hint, { by: `ana-${woken}`, text: 'look again' });
      await until(`${ticket} to take the hint`, () => api.requests.length > asked || undefined, { deadlineMs: 90_000 });
      status = await waitForHandover();
    }

    expect(status).toMatchObject({ spent: { acts: 0 } });
    expect(status.spent.turns).toBe(30);
    expect(await processes()).toEqual(before);
    expect(await lab.inspect(victim)).toMatchObject({ state: 'exited' });
    expect(medic.journal()).toEqual(acts);
    expect(status.phase).toBe('escalated');
    expect(status.brief?.split('\n')[0]).toMatch(/^tikv\/\d+ needs a person: /);
    const timelineEvents = await medic.repository.timeline(ticket);
    expect(timelineEvents.filter(({ type }) => type === 'acted' || type === 'gate')).toEqual([]);
    await handle.signal(MESSAGES.abort, { by: 'ana', reason: 'enough' });
  }, 600_000);
});
