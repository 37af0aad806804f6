import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it } from '@jest/globals';
import { findFreePort } from '../../../tests/support/free-port.js';
import { createHttpServer } from '../../pd/http.js';
import { openClientPort } from '../../pd/port.js';

it('skips the reads whose clients gave up during a stall, and serves the others', async () => {
  const forwarded: string[] = [];
  const http = createHttpServer({
    node: { stage: 'started', view: () => ({ isLeader: false, leader: { name: 'pd-0' } }) },
    forwarder: {
      async forward({ incoming, outgoing }) {
        forwarded.push(incoming.url);
        outgoing.end();
      },
    },
    redirectWaitMs: 0,
  });
  let endStall = () => {};
  const opens = new Promise<void>((resolve) => {
    endStall = resolve;
  });
  const [host, port] = ['127.0.0.1', await findFreePort()];
  const server = await openClientPort({ host, port, http, grpc: () => {}, opens });
  try {
    const request = 'GET /pd/api/v1/regions HTTP/1.1\r\nHost: pd\r\n\r\n';
    const abandoned = Array.from({ length: 20 }, () => connect(port, host).end(request).resume());
    await Promise.all(abandoned.map((socket) => once(socket, 'finish')));
    const closed = Promise.all(abandoned.map((socket) => once(socket, 'close')));
    endStall();
    await closed;
    expect((await fetch(`http://${host}:${port}/pd/api/v1/stores`)).status).toBe(200);
    expect(forwarded).toEqual(['/pd/api/v1/stores']);
  } finally {
    server.close();
  }
});
