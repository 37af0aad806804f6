// @jest-sandbox
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { expect, it } from '@jest/globals';
import { withSkippedSleeps } from '../../../tests/support/skip-sleeps.js';
import { createForwarder } from '../../pd/forwarder.js';
import type { PdNode } from '../../pd/node.js';
import { buildLeaderView } from './leader-view.js';

const clock = withSkippedSleeps();
const { createHttpServer } = await import('../../pd/http.js');

it('waits the full redirect time for a leader before it responds with 503', async () => {
  const view = buildLeaderView({ isLeader: false, leader: null });
  const server = createHttpServer({
    node: { stage: 'started', view: () => view } as PdNode,
    forwarder: createForwarder({ self: view.self }),
    redirectWaitMs: 3_000,
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const { status } = await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/pd/api/v1/stores`);
    expect({ status, waitedMs: clock.nowMs }).toEqual({ status: 503, waitedMs: 3_000 });
  } finally {
    server.close().closeAllConnections();
  }
});
