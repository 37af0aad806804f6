import { connectLink, type Link, type LinkServer, listen } from '../peer-link.js';
import type { Member } from './members.js';
import { isPeerMessage, type PeerBody, type PeerMessage } from './peer-messages.js';

export interface PeersOptions {
  readonly self: Member;
  readonly members: readonly Member[];
  /** Delay between connection attempts. */
  readonly retryMs: number;
  readonly onMessage: (message: PeerMessage) => void;
  readonly onUp: (name: string) => void;
  readonly onUnreachable: (name: string) => void;
}

/**
 * Connections to the other members. Each member sends on the connections that it dials and receives on those that it
 * accepts.
 */
export interface Peers {
  readonly others: readonly string[];
  send(to: string, body: PeerBody): void;
  close(): Promise<void>;
}

/**
 * Listens on this member's peer address and connects to the other members.
 *
 * @throws If the peer address is already in use.
 */
export async function openPeers({
  self,
  members,
  retryMs,
  onMessage,
  onUp,
  onUnreachable,
}: PeersOptions): Promise<Peers> {
  const take = (message: unknown) => {
    if (isPeerMessage(message)) onMessage(message);
  };
  const server: LinkServer = await listen({ ...parsePeerAddress(self), onFrame: take });
  const others = members.filter(({ name }) => name !== self.name);
  const links = new Map<string, Link>(
    others.map((member) => [
      member.name,
      connectLink({
        ...parsePeerAddress(member),
        onFrame: take,
        onUp: () => onUp(member.name),
        onDropped: () => onUnreachable(member.name),
        reportUnreachable: () => onUnreachable(member.name),
        retryMs: () => retryMs,
      }),
    ]),
  );
  return {
    others: others.map(({ name }) => name),
    send: (to, body) => void links.get(to)?.send({ from: self.name, ...body } satisfies PeerMessage),
    close: async () => {
      for (const link of links.values()) link.close();
      await server.close();
    },
  };
}

function parsePeerAddress({ peerUrl }: Member): { readonly host: string; readonly port: number } {
  const { hostname, port } = new URL(peerUrl);
  return { host: hostname, port: Number(port) };
}
