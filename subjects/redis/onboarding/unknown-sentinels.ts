import { type Finding, fix } from '../../../src/domain/finding.js';
import { formatAddress, parseAddress } from '../../../src/subject/address.js';
import type { Connection } from '../observe/connection.js';

/** The default Sentinel port. Sentinels give a server their name but not their listening port. */
const DEFAULT_SENTINEL_PORT = '26379';

/**
 * Reports Sentinels that monitor a server although medic.yaml names none. Medic would not know to wait for their
 * failover.
 */
export async function checkUnknownSentinels(check: string, connection: Connection): Promise<readonly Finding[]> {
  const reply = await connection.ask(['CLIENT', 'LIST', 'TYPE', 'normal']);
  if (reply.kind !== 'value') return [];
  const lines = String(reply.value)
    .split('\n')
    .filter((line) => /\bname=sentinel-\w+-cmd\b/.test(line));
  const hosts = new Set(lines.map((line) => parseAddress(/\baddr=(\S+)/.exec(line)?.[1] ?? '').host));
  if (hosts.size === 0) return [];
  const likely = [...hosts].map((host) => `redis://${formatAddress({ host, port: DEFAULT_SENTINEL_PORT })}`).join(', ');
  return [
    fix(
      check,
      `Sentinels on ${[...hosts].join(', ')} monitor this server: add one to \`endpoints\` (probably ${likely}), so that Medic waits for their failover`,
    ),
  ];
}
