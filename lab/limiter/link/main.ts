import { connect, createServer, type Socket } from 'node:net';
import { parseArgs } from 'node:util';
import { LOOPBACK } from '../../labd/topology.js';
import { exitWithLabd } from '../exit-with-labd.js';

/**
 * Simulates the bandwidth-limited link between the limiter nodes and Redis. Requests on all connections share one limit
 * in bytes per second, and queue when they exceed it. Responses are not throttled.
 *
 *     main.js --links PORT=PORT,PORT=PORT [--bytes-per-second N]
 *
 * Traffic to the second port of each pair is forwarded to the first.
 */
const { values } = parseArgs({
  options: { links: { type: 'string', default: '' }, 'bytes-per-second': { type: 'string', default: '20000' } },
});
const bytesPerMs = Number(values['bytes-per-second']) / 1_000;
/** Time at which all data queued so far will have been sent. */
let freeAt = 0;

function pipeThrottled(from: Socket, to: Socket): void {
  from.on('data', (sent) => {
    freeAt = Math.max(freeAt, performance.now()) + sent.length / bytesPerMs;
    from.pause();
    setTimeout(() => {
      to.write(sent);
      from.resume();
    }, freeAt - performance.now());
  });
}

function proxyToRedis(node: Socket, port: number): void {
  const redis = connect({ host: LOOPBACK, port, noDelay: true });
  node.setNoDelay(true);
  pipeThrottled(node, redis);
  redis.pipe(node);
  for (const [one, other] of [
    [node, redis],
    [redis, node],
  ] as const)
    one.on('error', () => other.destroy()).on('close', () => other.destroy());
}

exitWithLabd();
for (const pair of values.links.split(',')) {
  const [redis = 0, here = 0] = pair.split('=').map(Number);
  createServer((node) => proxyToRedis(node, redis)).listen(here, LOOPBACK);
}
