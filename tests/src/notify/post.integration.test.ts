import type { ServerResponse } from 'node:http';
import { describe, expect, it } from '@jest/globals';
import { type Delivery, postNotification } from '../../../src/notify/post.js';
import { startReceiver } from '../../support/receiver.js';

async function deliverWithResponse(answer: (response: ServerResponse) => void, withinMs = 5_000): Promise<Delivery> {
  const server = await startReceiver(answer);
  try {
    const request = { url: `${server.url}/secret`, headers: {}, body: '{}' };
    return await postNotification({ request, withinMs, signal: new AbortController().signal });
  } finally {
    await server.close();
  }
}

describe('a notification POST', () => {
  it.each([
    [200, { outcome: 'delivered', status: 200 }],
    [202, { outcome: 'delivered', status: 202 }],
    [302, { outcome: 'refused', why: 'the endpoint returned HTTP 302 no' }],
    [400, { outcome: 'refused', why: 'the endpoint returned HTTP 400 no' }],
    [404, { outcome: 'refused', why: 'the endpoint returned HTTP 404 no' }],
    [429, { outcome: 'again', why: 'the endpoint returned HTTP 429 no', afterMs: null }],
    [503, { outcome: 'again', why: 'the endpoint returned HTTP 503 no', afterMs: null }],
  ] as const)('maps HTTP %i to a delivery outcome', async (status, delivery) => {
    expect(
      await deliverWithResponse((response) => void response.writeHead(status, { location: '/other' }).end('no')),
    ).toEqual(delivery);
  });

  it('is retried after the delay that the receiver requests', async () => {
    expect(await deliverWithResponse((response) => void response.writeHead(429, { 'retry-after': '7' }).end())).toEqual(
      {
        outcome: 'again',
        why: 'the endpoint returned HTTP 429',
        afterMs: 7_000,
      },
    );
  });

  it('is retried after a timeout or connection failure, and the reason omits the URL', async () => {
    expect(await deliverWithResponse(() => {}, 50)).toEqual({
      outcome: 'again',
      why: 'the request timed out',
      afterMs: null,
    });
    expect(await deliverWithResponse((response) => void response.destroy())).toEqual({
      outcome: 'again',
      why: 'the endpoint is unreachable (UND_ERR_SOCKET)',
      afterMs: null,
    });
    const request = { url: 'http://127.0.0.1:1/secret', headers: {}, body: '' };
    const refused = await postNotification({ request, withinMs: 5_000, signal: new AbortController().signal });
    expect(refused).toMatchObject({
      outcome: 'again',
      why: expect.stringMatching(/^the endpoint is unreachable \(\w+\)$/),
    });
  });

  it('keeps only the start of a long response', async () => {
    const { why } = (await deliverWithResponse((response) => void response.writeHead(400).end('n'.repeat(9_999)))) as {
      why: string;
    };
    expect(why).toHaveLength('the endpoint returned HTTP 400 '.length + 200);
  });
});
