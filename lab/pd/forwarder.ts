import { Agent, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { parse } from 'lossless-json';
import { REDIRECT_FAILED, REDIRECTOR_HEADER } from './forwarding.js';
import type { Member } from './members.js';
import type { LeaderSections } from './responses/config.js';

export interface ForwardRequest {
  readonly incoming: IncomingMessage;
  readonly outgoing: ServerResponse;
  readonly to: Member;
}

/** A follower's HTTP client for reaching the leader. */
export interface Forwarder {
  /** Proxies a request to the leader and relays the response. Hangs for as long as the leader is frozen. */
  forward(forwarding: ForwardRequest): Promise<void>;
  /**
   * Fetches the leader's `schedule` and `replication` settings, which a follower includes in its own `/config`
   * response. Returns `null` if the leader is unreachable.
   */
  fetchLeaderSections(leader: Member): Promise<LeaderSections | null>;
}

export function createForwarder(options: { readonly self: Member }): Forwarder {
  const agent = new Agent({ keepAlive: true });
  return {
    forward: (forwarding) => forward(forwarding, { agent, redirector: options.self.name }),
    fetchLeaderSections: (leader) => fetchLeaderSections(leader, agent),
  };
}

function forward(
  { incoming, outgoing, to }: ForwardRequest,
  { agent, redirector }: { readonly agent: Agent; readonly redirector: string },
): Promise<void> {
  return new Promise((resolve) => {
    const { host } = new URL(to.clientUrl);
    const headers = { ...incoming.headers, host, [REDIRECTOR_HEADER]: redirector };
    const onward = request(`${to.clientUrl}${incoming.url}`, { agent, method: incoming.method, headers }, (answer) => {
      outgoing.writeHead(answer.statusCode ?? 500, answer.headers);
      answer.on('error', () => outgoing.destroy());
      answer.pipe(outgoing);
    });
    onward.on('error', () => {
      if (outgoing.headersSent) outgoing.destroy();
      else sendRedirectFailed(outgoing);
    });
    outgoing.on('close', () => {
      onward.destroy();
      resolve();
    });
    incoming.pipe(onward);
  });
}

function sendRedirectFailed(outgoing: ServerResponse): void {
  const { status, contentType, body } = REDIRECT_FAILED;
  outgoing.writeHead(status, { 'Content-Type': contentType, 'X-Content-Type-Options': 'nosniff' });
  outgoing.end(body);
}

function fetchLeaderSections({ clientUrl }: Member, agent: Agent): Promise<LeaderSections | null> {
  return new Promise((resolve) => {
    const configRequest = request(`${clientUrl}/pd/api/v1/config`, { agent }, (answer) => {
      const chunks: Buffer[] = [];
      answer.on('data', (chunk: Buffer) => chunks.push(chunk));
      answer.on('error', () => resolve(null));
      answer.on('end', () => resolve(answer.statusCode === 200 ? parseLeaderSections(Buffer.concat(chunks)) : null));
    });
    configRequest.on('error', () => resolve(null));
    configRequest.end();
  });
}

/** Parses the config losslessly, so that settings are relayed exactly as the leader wrote them. */
function parseLeaderSections(body: Buffer): LeaderSections {
  const { schedule, replication } = parse(body.toString('utf8')) as Record<string, unknown>;
  return { schedule, replication };
}
