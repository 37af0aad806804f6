import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

/** Serves an Alertmanager's list of alerts on loopback, and times the polls. */
export async function servePolledAlerts() {
  const uptime = new Date(Date.now() - 3_600_000);
  let alerts: readonly object[] = [];
  let polledAtMs = Number.NaN;
  let onPoll: ((firedAtMs: number) => void) | undefined;
  const server = createServer(({ url }, response) => {
    if (url === '/api/v2/alerts') {
      onPoll?.((polledAtMs + Date.now()) / 2);
      polledAtMs = Date.now();
    }
    const isList = /^\/api\/v2\/alerts(\?|$)/.test(url ?? '');
    response.writeHead(200, { 'content-type': 'application/json' });
    response.end(JSON.stringify(url === '/api/v2/status' ? { uptime } : isList ? alerts : []));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    isPolled: () => !Number.isNaN(polledAtMs),
    /**
     * Lists an alert, and waits until it has been polled. Returns the time halfway between that poll and the one before,
     * which is when such an alert fires on average. A few samples at random moments would mostly measure luck.
     */
    fire(alert: object): Promise<number> {
      alerts = [{ ...alert, status: { state: 'active' } }];
      return new Promise((resolve) => {
        onPoll = resolve;
      });
    },
    clear() {
      alerts = [];
    },
    close: () => void server.close(),
  };
}
