import { connect, createServer } from 'node:net';
import { afterEach, describe, expect, it } from '@jest/globals';
import { type Connection, connectLink, type Link, type LinkOptions, type LinkServer, listen } from '../peer-link.js';
import { waitFor } from './wait.js';

const openResources: { close(): unknown }[] = [];

afterEach(async () => {
  for (const each of openResources.splice(0).reverse()) await each.close();
});

async function serve(onFrame: (message: unknown, connection: Connection) => void, port = 0): Promise<LinkServer> {
  const server = await listen({ host: '127.0.0.1', port, onFrame });
  openResources.push(server);
  return server;
}

function dial(port: number, options: Partial<LinkOptions> = {}): Link {
  const link = connectLink({ host: '127.0.0.1', port, onFrame: () => undefined, ...options });
  openResources.push(link);
  return link;
}

const waitForCount = (what: string, poll: () => unknown[], count: number) =>
  waitFor({ what, withinMs: 5_000, poll, until: (list) => list.length >= count });

describe('a link between processes', () => {
  it('delivers messages in order and returns the responses', async () => {
    const server = await serve((message, connection) => connection.send({ echo: message }));
    const answers: unknown[] = [];
    const link = dial(server.port, { onFrame: (message) => answers.push(message) });
    for (let n = 0; n < 100; n += 1) expect(link.send({ n })).toBe('queued');
    await waitForCount('100 answers', () => answers, 100);
    expect(answers).toEqual(Array.from({ length: 100 }, (_, n) => ({ echo: { n } })));
  });

  it('batches the writes of one event loop turn', async () => {
    const chunks: Buffer[] = [];
    const sink = createServer((socket) => void socket.on('data', (chunk) => chunks.push(chunk)));
    await new Promise<void>((resolve) => sink.listen(0, '127.0.0.1', resolve));
    openResources.push(sink);
    const { port } = sink.address() as { port: number };
    const ups: string[] = [];
    const link = dial(port, { onUp: () => ups.push('up') });
    await waitForCount('connection', () => ups, 1);
    for (let n = 0; n < 20; n += 1) link.send(n);
    await waitForCount('bytes', () => chunks, 1);
    link.close();
    expect(chunks).toHaveLength(1);
  });

  it('reports a refused connection as unreachable, counts dropped messages, and connects once a server listens', async () => {
    const server = await serve(() => undefined);
    const { port } = server;
    await server.close();
    const events: string[] = [];
    const link = dial(port, {
      reportUnreachable: () => events.push('unreachable'),
      onDown: (reason) => events.push(reason),
      onDropped: (count) => events.push(`dropped ${count}`),
      onUp: () => events.push('up'),
      retryMs: () => 20,
    });
    link.send('lost');
    await waitForCount('refusal', () => events, 3);
    expect(events.slice(0, 3)).toEqual(['dropped 1', 'unreachable', 'refused']);
    expect(link.send('lost too')).toBe('dropped');
    await serve(() => undefined, port);
    await waitFor({ what: 'connection', withinMs: 5_000, poll: () => link.up, until: (up) => up });
  });

  it('gets the retry delay from its caller, passing the failure count', async () => {
    const server = await serve(() => undefined);
    await server.close();
    const requestedValues: number[] = [];
    dial(server.port, {
      retryMs: (failures) => {
        requestedValues.push(failures);
        return 5;
      },
    });
    await waitForCount('three failures', () => requestedValues, 3);
    expect(requestedValues.slice(0, 3)).toEqual([1, 2, 3]);
  });

  it('drops messages instead of buffering when the other side does not read', async () => {
    const frozen = createServer({ pauseOnConnect: true });
    await new Promise<void>((resolve) => frozen.listen(0, '127.0.0.1', resolve));
    openResources.push(frozen);
    const { port } = frozen.address() as { port: number };
    const ups: string[] = [];
    const link = dial(port, { maxQueuedBytes: 100_000, onUp: () => ups.push('up') });
    await waitForCount('connection', () => ups, 1);
    const message = 'x'.repeat(50_000);
    const result = await waitFor({
      what: 'dropped message',
      withinMs: 10_000,
      everyMs: 1,
      poll: () => link.send(message),
      until: (sent) => sent === 'dropped',
    });
    expect(result).toBe('dropped');
    link.close();
  });

  it('disconnects a client that does not send frames, and keeps serving', async () => {
    const messages: unknown[] = [];
    const server = await serve((message) => messages.push(message));
    const closed: string[] = [];
    const foreignSocket = connect(server.port, '127.0.0.1', () => foreignSocket.write('GET / HTTP/1.1\r\n\r\n'));
    foreignSocket.on('error', () => undefined);
    foreignSocket.on('close', () => closed.push('closed'));
    await waitForCount('cut connection', () => closed, 1);
    dial(server.port).send('hello');
    await waitForCount('message', () => messages, 1);
    expect(messages).toEqual(['hello']);
  });

  it('fails to listen on a port that is in use', async () => {
    const server = await serve(() => undefined);
    await expect(listen({ host: '127.0.0.1', port: server.port, onFrame: () => undefined })).rejects.toThrow(
      'EADDRINUSE',
    );
  });
});
