import { createHmac } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import type { IntakeMessage } from '../../../app/intake/intake-message.js';
import { startIntake } from '../../../app/intake/server.js';
import { openSpool, type Spool } from '../../../app/intake/spool.js';
import { estateOf } from '../../src/domain/dispatch/alert-estate.js';
import { withFiles } from '../../src/playbooks/folder.js';

const refuse = () => Promise.reject(new Error('deadline exceeded'));

/** Sends a GitHub webhook to Medic's webhook server while Temporal is unreachable. Returns the HTTP status. */
async function sendDuringOutage(spool: Spool['add'], body: string, deliver = refuse): Promise<number> {
  const intake = await startIntake({
    host: '127.0.0.1',
    port: 0,
    token: async () => 's3',
    signers: { github: async () => 'signing' },
    known: [],
    estate: estateOf(),
    report: refuse,
    deliver,
    spool,
    spoolAfterMs: 50,
    log: () => {},
  });
  try {
    const signature = `sha256=${createHmac('sha256', 'signing').update(body).digest('hex')}`;
    const headers = { 'x-github-event': 'push', 'x-hub-signature-256': signature };
    return (await fetch(`http://127.0.0.1:${intake.port}/intake/github`, { method: 'POST', headers, body })).status;
  } finally {
    await intake.close();
  }
}

const withSpool = (use: (open: () => Spool, clock: { now: number }) => Promise<void>) =>
  withFiles({}, (home) => {
    const clock = { now: 1_800_000_000_000 };
    return use(() => openSpool({ home, known: ['correct-horse'], now: () => clock.now++, log: () => {} }), clock);
  });

async function drain(spool: Spool): Promise<string[]> {
  const delivered: IntakeMessage[] = [];
  await spool.drain(async (message) => delivered.push(message));
  return delivered.map(({ from, name, text }) => `${from} ${name} ${text}`);
}

describe('a GitHub webhook that cannot be delivered', () => {
  it('is stored without secrets, and delivered once and in order after a restart', () =>
    withSpool(async (open) => {
      expect(await sendDuringOutage(open().add, '{"n":1}')).toBe(202);
      expect(await sendDuringOutage(open().add, '{"n":"correct-horse"}')).toBe(202);
      await open().drain(refuse);
      const delivered = await drain(open());
      expect(delivered).toEqual(['github push {"n":1}', expect.stringMatching(/^github push \{"n":"/)]);
      expect(delivered.join()).not.toContain('correct-horse');
      expect(await drain(open())).toEqual([]);
    }));

  it('is stored before GitHub gives up if Temporal hangs', () =>
    withSpool(async (open) => {
      expect(await sendDuringOutage(open().add, '1', () => new Promise(() => {}))).toBe(202);
      expect(await drain(open())).toEqual(['github push 1']);
    }));

  it('is dropped if it still fails after a day', () =>
    withSpool(async (open, clock) => {
      await open().add({ from: 'github', name: 'push', text: '1' });
      clock.now += 25 * 3_600_000;
      await open().add({ from: 'github', name: 'push', text: '2' });
      await open().drain(refuse);
      expect(await drain(open())).toEqual(['github push 2']);
    }));

  it('gets 503 if it cannot be stored either', async () => {
    expect(await sendDuringOutage(refuse, '{}')).toBe(503);
  });
});

it('delivers an alert even if it cannot be saved for expiry tracking', async () => {
  const delivered: unknown[] = [];
  const intake = await startIntake({
    ...{ host: '127.0.0.1', port: 0, token: async () => 's3', known: [], estate: estateOf() },
    report: async ({ firing }) => void delivered.push(...firing.map(({ violation }) => violation.alert)),
    recordAlerts: () => Promise.reject(new Error('ENOSPC')),
    log: () => {},
  });
  const alert = { status: 'firing', labels: { alertname: 'Down' }, annotations: {}, startsAt: '2030-01-01T00:00:00Z' };
  const request = { headers: { authorization: 'Bearer s3' }, body: JSON.stringify({ version: '4', alerts: [alert] }) };
  const url = `http://127.0.0.1:${intake.port}/intake/alertmanager`;
  const { status } = await fetch(url, { method: 'POST', ...request }).finally(() => intake.close());
  expect({ status, delivered }).toMatchObject({ status: 200, delivered: [{ labels: alert.labels }] });
});
