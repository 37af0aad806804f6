import { toOneLine } from '../../../src/domain/text/plain-text.js';
import type { ClientBuffer } from '../state.js';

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

/** Lists the clients in a `CLIENT LIST` reply that use the most memory, largest first. */
export const listLargestClients = (reply: string): readonly ClientBuffer[] =>
  [...parseClientList(reply)].sort((a, b) => b.totalBytes - a.totalBytes).slice(0, MAX_CLIENTS);
