import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { ChangeQueue } from './change-queue.js';
import type { Forwarder } from './forwarder.js';
import { buildDialError, NO_LEADER, planRequest, type Request, type RequestPlan } from './forwarding.js';
import type { PdNode } from './node.js';
import { handleGetFollowerConfig } from './responses/config.js';
import { ETCD_NO_LEADER } from './responses/node.js';
import { json, type PdResponse } from './responses/response.js';
import type { RouteRequest } from './route.js';
import { type RouteMatch, serveLocally } from './routes.js';

export interface HttpOptions {
  readonly node: PdNode;
  readonly forwarder: Forwarder;
  /**
   * Maximum time that a follower waits to learn which member is the leader. PD waits 3 s, checking first after 100 ms
   * and then doubling the interval.
   */
  readonly redirectWaitMs: number;
}

const INITIAL_BACKOFF_DIVISOR = 30;
const NO_TRANSFER_TARGET = json('no valid pd to transfer etcd leader', 500);
const TRANSFER_TIMED_OUT = json('etcdserver: request timed out, leader transfer took too long', 500);
const MEMBERS_TIMED_OUT = json('[PD:etcd:ErrEtcdMemberList]context deadline exceeded: context deadline exceeded', 500);

/** Creates PD's HTTP server, which receives its connections from the client port that it shares with gRPC. */
export function createHttpServer(options: HttpOptions): Server {
  const turns = new ChangeQueue(options.node);
  return createServer((incoming, outgoing) => {
    handle(incoming, outgoing, { ...options, turns }).catch((error: unknown) => {
      send(outgoing, json(error instanceof Error ? error.message : String(error), 500));
    });
  });
}

interface ServerContext extends HttpOptions {
  readonly turns: ChangeQueue;
}

async function handle(incoming: IncomingMessage, outgoing: ServerResponse, options: ServerContext): Promise<void> {
  const request = parseRequest(incoming);
  if (request.method === 'GET' && (await hasClientLeft(incoming))) return;
  const planned = await waitForPlan(request, options);
  if (planned.kind === 'forward') return options.forwarder.forward({ incoming, outgoing, to: planned.to });
  const apiRequest = { ...request, body: await readBody(incoming) };
  send(outgoing, await executePlan(planned, apiRequest, options));
}

/**
 * Checks whether the client has disconnected, so that its request can be skipped. After a stall, serving every
 * abandoned request would keep the PD member from catching up with the clients' retries. Yields to the event loop
 * first, because Node notices a closed socket only when it next polls.
 */
async function hasClientLeft({ socket }: IncomingMessage): Promise<boolean> {
  await nextTurn();
  await nextTurn();
  return !socket.writable;
}

/**
 * Decides how to handle a request, such as serving it locally or forwarding it. First waits for a leader if the request
 * needs one.
 */
async function waitForPlan(request: Request, { node, redirectWaitMs }: HttpOptions): Promise<RequestPlan> {
  let planned = planRequest(node.view(), node.stage, request);
  let pauseMs = redirectWaitMs / INITIAL_BACKOFF_DIVISOR;
  for (let left = redirectWaitMs; planned.kind === 'wait-for-leader' && left > 0; pauseMs *= 2) {
    await sleep(Math.min(pauseMs, left));
    left -= pauseMs;
    planned = planRequest(node.view(), node.stage, request);
  }
  return planned;
}

async function executePlan(
  planned: RequestPlan,
  apiRequest: RouteRequest,
  serving: ServerContext,
): Promise<PdResponse> {
  const { node, forwarder } = serving;
  switch (planned.kind) {
    case 'answer':
      return planned.answer;
    case 'wait-for-leader':
      return NO_LEADER;
    case 'serve':
      return serve(serving, planned.found, apiRequest);
    case 'ask-config': {
      const sections = await forwarder.fetchLeaderSections(planned.from);
      return sections === null ? buildDialError(planned.from) : handleGetFollowerConfig(node.view(), sections);
    }
    case 'forward':
      throw new Error('this request should have been forwarded to the leader, not handled locally');
  }
}

async function serve({ node, turns }: ServerContext, found: RouteMatch, apiRequest: RouteRequest): Promise<PdResponse> {
  const here = (reachable?: ReadonlySet<string>) =>
    turns.run(() => serveLocally(node.view(reachable), found, apiRequest));
  switch (found.route?.need) {
    case 'pings':
      return here(await node.ping());
    case 'raft-health':
      if (node.view().raft.leader === null) return ETCD_NO_LEADER;
      return (await node.waitForReadIndex()) ? here() : ETCD_NO_LEADER;
    case 'raft-read':
      return (await node.waitForReadIndex()) ? here() : ETCD_NO_LEADER;
    case 'read':
      return (await node.waitForReadIndex()) ? here() : MEMBERS_TIMED_OUT;
    case 'transfer':
      return handleLeaderTransfer(node, found);
    default:
      return apiRequest.method === 'GET'
        ? here()
        : turns.runSerially(() => serveLocally(node.view(), found, apiRequest));
  }
}

async function handleLeaderTransfer(node: PdNode, found: RouteMatch): Promise<PdResponse> {
  const [to = null] = found.route === null ? [] : found.caught;
  const outcome = await node.transfer(to);
  if (outcome === 'no-target') return NO_TRANSFER_TARGET;
  if (outcome === 'too-slow') return TRANSFER_TIMED_OUT;
  return json(`The ${to === null ? 'resign' : 'transfer'} command is submitted.`);
}

async function readBody(incoming: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of incoming) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks).toString('utf8');
}

function parseRequest({ method = 'GET', url = '/', headers }: IncomingMessage): Request {
  const { pathname, searchParams } = new URL(url, 'http://pd');
  return { method, path: pathname, query: searchParams, headers };
}

function send(outgoing: ServerResponse, answer: PdResponse): void {
  if (outgoing.headersSent) return;
  outgoing.statusCode = answer.status;
  outgoing.setHeader('Access-Control-Allow-Origin', '*');
  if (answer.contentType !== undefined) outgoing.setHeader('Content-Type', answer.contentType);
  if (answer.noSniff !== undefined) outgoing.setHeader('X-Content-Type-Options', 'nosniff');
  outgoing.setHeader('Content-Length', Buffer.byteLength(answer.body));
  outgoing.end(answer.body);
}
