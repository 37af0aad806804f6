import { createHmac } from 'node:crypto';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import type { IntakeMessage } from '../../../app/intake/intake-message.js';
import { startIntake } from '../../../app/intake/server.js';
import { hasValidSignature } from '../../../app/intake/signature.js';
import type { ListeningServer } from '../../../src/util/http-server.js';
import { estateOf } from '../../src/domain/dispatch/alert-estate.js';

let intake: ListeningServer;
let receivedMessages: IntakeMessage[] = [];
let isUnavailable = false;

beforeAll(async () => {
  intake = await startIntake({
    host: '127.0.0.1',
    port: 0,
    token: async () => 's3',
    known: [],
    estate: estateOf(),
    report: async () => {},
    signers: { github: async () => "It's a Secret to Everybody" },
    deliver: async (intakeMessage) => {
      if (isUnavailable) throw new Error('deadline exceeded');
      receivedMessages.push(intakeMessage);
      return { because: 'heard' };
    },
    filterServiceAlerts: async (alerts) => alerts.filter(({ labels }) => labels.alertname === 'NodeDown'),
    log: () => {},
  });
});
afterAll(() => intake.close());
beforeEach(() => {
  [receivedMessages, isUnavailable] = [[], false];
});

const post = async (path: string, body: string | Buffer, headers: Record<string, string>) => {
  const response = await fetch(`http://127.0.0.1:${intake.port}${path}`, {
    method: 'POST',
    headers,
    body: new Uint8Array(Buffer.from(body)),
  });
  return { status: response.status, body: (await response.json()) as object };
};
const signature = (body: string, secret = "It's a Secret to Everybody") => ({
  'x-hub-signature-256': `sha256=${createHmac('sha256', secret).update(body).digest('hex')}`,
  'x-github-event': 'workflow_run',
});

const OLD = '2e1f8ac4275fbc9d5a4e7d438013ae65f819e6647583c7830bac68fc590a55db';
const NEW = '0d5cab0c827eb0e2c3e768bddfd40c5bc2565180758eca978f08c3a28b03bb45';

describe('the webhook and file intake', () => {
  it('accepts the example signature from GitHub', async () => {
    const headers = {
      'x-github-event': 'ping',
      'x-hub-signature-256': 'sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17',
    };
    expect(await post('/intake/github', 'Hello, World!', headers)).toEqual({ status: 200, body: { because: 'heard' } });
    expect(receivedMessages).toEqual([{ from: 'github', name: 'ping', text: 'Hello, World!' }]);
  });

  it("accepts a form-encoded webhook, which is GitHub's default", async () => {
    const body = new URLSearchParams({ payload: '{"action":"completed"}' }).toString();
    const headers = { ...signature(body), 'content-type': 'application/x-www-form-urlencoded' };
    expect((await post('/intake/github', body, headers)).status).toBe(200);
    expect(receivedMessages).toEqual([{ from: 'github', name: 'workflow_run', text: '{"action":"completed"}' }]);
  });

  it.each([
    ['made with a different secret', signature('{}', 'other')],
    ['made for a different body', signature('{ }')],
    ['that is empty', { 'x-hub-signature-256': 'sha256=' }],
    ['that is missing', {}],
    ['that is replaced by a bearer token', { authorization: 'Bearer s3' }],
  ])('responds with 401 and delivers nothing for a signature %s', async (_what, headers) => {
    expect(await post('/intake/github', '{}', headers)).toEqual({
      status: 401,
      body: { error: 'the signature does not match the body' },
    });
    expect(receivedMessages).toEqual([]);
  });

  it('responds with 404 for a sender that has no configured secret', async () => {
    expect((await post('/intake/pagerduty', '{}', {})).status).toBe(404);
  });

  it('accepts a PagerDuty request signed with both secrets during rotation', () => {
    const body = Buffer.from('{"event":{}}');
    // Builds a request with these signatures. To compute one, run `echo -n '{"event":{}}' | openssl dgst -sha256 -hmac
    // SECRET`.
    const signed = (...hashes: string[]) => ({
      headers: { 'x-pagerduty-signature': hashes.map((hash) => `v1=${hash}`).join(',') },
      body,
      secret: 'new',
    });
    expect(hasValidSignature('pagerduty', signed(OLD, NEW))).toBe(true);
    expect(hasValidSignature('pagerduty', signed(NEW))).toBe(true);
    expect(hasValidSignature('pagerduty', signed(OLD))).toBe(false);
    expect(hasValidSignature('pagerduty', { ...signed(NEW), body: Buffer.from('{"event":{} }') })).toBe(false);
    expect(hasValidSignature('pagerduty', { ...signed(NEW), headers: { 'x-pagerduty-signature': NEW } })).toBe(false);
    expect(hasValidSignature('github', signed(NEW))).toBe(false);
  });

  it('accepts files sent with the token, in their original encoding', async () => {
    const body = Buffer.from('\ufeff{"a":1}', 'utf16le');
    expect((await post('/intake/files?name=a.json', body, {})).status).toBe(401);
    expect((await post('/intake/files?name=a.json', body, { authorization: 'Bearer s3' })).status).toBe(200);
    expect(receivedMessages).toEqual([{ from: 'file', name: 'a.json', text: '{"a":1}' }]);
  });

  it('routes alerts that are not about services to agents, and reports the routing', async () => {
    const alerts = ['NodeDown', 'CostsRose'].map((alertname) => ({
      status: 'firing',
      labels: { alertname },
      startsAt: '2026-12-24T10:00:00Z',
    }));
    const body = JSON.stringify({ version: '4', alerts });
    expect(await post('/intake/alertmanager', body, { authorization: 'Bearer s3' })).toEqual({
      status: 200,
      body: {
        active: 1,
        cleared: 0,
        ignored: [],
        agents: [{ alert: 'CostsRose', because: 'heard' }],
      },
    });
    expect(receivedMessages.map(({ from, text }) => [from, JSON.parse(text).labels])).toEqual([
      ['alertmanager', { alertname: 'CostsRose' }],
    ]);
  });

  it('responds with 503 while delivery is unavailable, so that the sender retries', async () => {
    isUnavailable = true;
    expect((await post('/intake/github', '{}', signature('{}'))).status).toBe(503);
  });
});
