import { toOneLine } from '../../../src/domain/text/plain-text.js';
import type { ClientBuffer, ServerInfo } from '../state.js';

const MAX_CLIENTS = 3;
const MAX_NAME_LENGTH = 60;

/** Parses `CLIENT LIST`, whose lines look like `id=7 addr=10.0.1.9:5000 name= flags=O omem=0`. Omits replication links. */
export function parseClientList(reply: string): readonly ClientBuffer[] {
  return reply.split('\n').flatMap((line): ClientBuffer[] => {
    const getField = (name: string) => new RegExp(`(?:^| )${name}=(\\S*)`).exec(line)?.[1] ?? '';
    const [id, flags] = [getField('id'), getField('flags')];
    const isMonitor = flags.includes('O');
    if (!/^\d+$/.test(id) || (!isMonitor && /[SM]/.test(flags))) return [];
    const outputBytes = Number(getField('omem')) || 0;
    return [
      {
        id,
        address: getField('addr'),
        name: toOneLine(getField('name'), MAX_NAME_LENGTH),
        kind: isMonitor ? 'MONITOR' : flags.includes('P') ? 'Pub/Sub' : 'normal',
        outputBytes,
        totalBytes: Math.max(outputBytes, Number(getField('tot-mem')) || 0),
      },
    ];
  });
}

export const listLargestClients = (reply: string): readonly ClientBuffer[] =>
  [...parseClientList(reply)].sort((a, b) => b.totalBytes - a.totalBytes).slice(0, MAX_CLIENTS);

/** Ordinary connections use this much, and should not be blamed when `maxmemory` is set very low. */
const MIN_BYTES = 4 * 1024 ** 2;
/** Client buffers of this size matter even if the server is not near its memory limit. */
const LARGE_BYTES = 64 * 1024 ** 2;

/**
 * Checks whether client buffers are displacing data: they use 25% of `maxmemory` on a server that is 90% full, or they
 * are large and use more memory than everything else.
 */
export function hasLargeClientBuffers({ memory: { usedBytes, maxBytes }, details }: ServerInfo): boolean {
  const clientBytes = details?.clientBytes ?? 0;
  const isDisplacing =
    maxBytes > 0 &&
    usedBytes >= 0.9 * maxBytes &&
    clientBytes >= Math.max(MIN_BYTES, 0.25 * maxBytes, 0.25 * usedBytes);
  return isDisplacing || (clientBytes >= LARGE_BYTES && clientBytes > usedBytes / 2);
}

/** A client is reported as a culprit if it uses at least this share of all client memory. */
export const MIN_CLIENT_SHARE = 0.2;
/**
 * With more clients than this, `CLIENT LIST` is run only if one client's buffer stands out. The command blocks the
 * server while it builds its reply, which is about 400 bytes for each client.
 */
const MAX_CLIENTS_LISTED_ROUTINELY = 1_000;

export const hasDominantClient = ({ details }: ServerInfo): boolean =>
  details !== undefined && details.largestBufferBytes >= MIN_CLIENT_SHARE * details.clientBytes;

/** Checks whether to run `CLIENT LIST`, which is expensive, to find the clients that are using up the memory. */
export const shouldListClients = (info: ServerInfo): boolean =>
  hasLargeClientBuffers(info) && (info.clients.connected <= MAX_CLIENTS_LISTED_ROUTINELY || hasDominantClient(info));
