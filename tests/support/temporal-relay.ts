import { once } from 'node:events';
import {
  type ClientHttp2Stream,
  connect,
  createServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import proto from '@temporalio/proto';

const { PollWorkflowTaskQueueResponse } = proto.temporal.api.workflowservice.v1;

/** Sits between a worker and Temporal, and makes the worker look slow or unreliable. The worker must not use gzip. */
export interface TemporalRelay {
  readonly address: string;
  /** While true, workflow tasks are started on the server but never reach the worker. Queries still do. */
  losesTasks: boolean;
  /** If true, the next completed task is recorded but reported as not found, which makes the worker evict its workflow. */
  evictsNext: boolean;
  readonly seen: { lostTasks: number; evictions: number; earlyQueries: number };
  /** Stops the worker's polls for workflow tasks, so that events pile up. Returns a function that lets them through. */
  hold(): () => void;
  close(): void;
}

interface Reply {
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
  readonly trailers: IncomingHttpHeaders | undefined;
}

const GRPC_FRAME_HEADER_BYTES = 5;
const NOT_FOUND: Reply = {
  headers: { ':status': '200', 'content-type': 'application/grpc', 'grpc-status': '5' },
  body: Buffer.alloc(0),
  trailers: undefined,
};

export async function startTemporalRelay(temporalAddress: string): Promise<TemporalRelay> {
  const temporal = connect(`http://${temporalAddress}`).on('error', () => {});
  const polls = new Set<ClientHttp2Stream>();
  let held = Promise.resolve();

  /** Resolves to `null` if the call was cancelled. */
  async function forward(from: ServerHttp2Stream, headers: IncomingHttpHeaders, body: Buffer, isPoll: boolean) {
    const call = temporal.request(headers).on('error', () => {});
    const reply: { headers?: IncomingHttpHeaders; trailers?: IncomingHttpHeaders } = {};
    const chunks: Buffer[] = [];
    call.on('response', (got) => Object.assign(reply, { headers: got }));
    call.on('trailers', (got) => Object.assign(reply, { trailers: got }));
    call.on('data', (chunk) => chunks.push(chunk)).end(body);
    const cancel = () => call.destroy();
    from.once('close', cancel);
    if (isPoll) polls.add(call);
    await new Promise((resolve) => call.once('close', resolve));
    polls.delete(call);
    from.off('close', cancel);
    const isWhole = reply.trailers ?? reply.headers?.['grpc-status'];
    return isWhole ? ({ ...reply, body: Buffer.concat(chunks) } as Reply) : null;
  }

  function isDelivered({ body }: Reply): boolean {
    const { taskToken, query, history } = PollWorkflowTaskQueueResponse.decode(body.subarray(GRPC_FRAME_HEADER_BYTES));
    const last = history?.events?.at(-1);
    if (query && (last?.workflowTaskScheduledEventAttributes ?? last?.workflowTaskStartedEventAttributes))
      relay.seen.earlyQueries += 1;
    if (query || taskToken.length === 0 || !relay.losesTasks) return true;
    relay.seen.lostTasks += 1;
    return false;
  }

  async function answer(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): Promise<void> {
    const method = headers[':path']?.split('/').at(-1);
    const isPoll = method === 'PollWorkflowTaskQueue';
    const chunks = await buffer(stream.iterator({ destroyOnReturn: false }));
    let reply: Reply | null = null;
    while (!reply || (isPoll && !isDelivered(reply))) {
      if (isPoll) await held;
      if (stream.destroyed) return;
      reply = await forward(stream, headers, chunks, isPoll);
    }
    if (method === 'RespondWorkflowTaskCompleted' && relay.evictsNext) {
      relay.evictsNext = false;
      relay.seen.evictions += 1;
      reply = NOT_FOUND;
    }
    const { trailers } = reply;
    stream.respond(reply.headers, { waitForTrailers: Boolean(trailers), endStream: !trailers });
    if (trailers) stream.once('wantTrailers', () => stream.sendTrailers(trailers)).end(reply.body);
  }

  const server = createServer().on('stream', (stream, headers) => {
    stream.on('error', () => {});
    answer(stream, headers).catch(() => stream.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  server.unref();
  const relay: TemporalRelay = {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    losesTasks: false,
    evictsNext: false,
    seen: { lostTasks: 0, evictions: 0, earlyQueries: 0 },
    hold() {
      let release = () => {};
      held = new Promise((resolve) => {
        release = resolve;
      });
      for (const poll of polls) poll.destroy();
      return release;
    },
    close() {
      temporal.destroy();
      server.close();
    },
  };
  return relay;
}
