import { type Finding, fix } from '../../../src/domain/finding.js';
import { addressOf, addressText } from '../../../src/subject/address.js';
import type { Connection } from '../observe/connection.js';

/** Sentinels tell a server their name and not where they listen; mostly it is here. */
const USUAL_PORT = '26379';

/** Sentinels that watch a server while medic.yaml names none: their failover could not be waited out. */
export async function sentinelsFinding(check: string, connection: Connection): Promise<readonly Finding[]> {
  const reply = await connection.ask(['CLIENT', 'LIST', 'TYPE', 'normal']);
  if (reply.kind !== 'value') return [];
  const lines = String(reply.value)
    .split('\n')
    .filter((line) => /\bname=sentinel-\w+-cmd\b/.test(line));
  const hosts = new Set(lines.map((line) => addressOf(/\baddr=(\S+)/.exec(line)?.[1] ?? '').host));
  if (hosts.size === 0) return [];
  const likely = [...hosts].map((host) => `redis://${addressText({ host, port: USUAL_PORT })}`).join(', ');
  return [
    fix(
      check,
      `Sentinels watch it from ${[...hosts].join(', ')}: name one in \`endpoints\` (mostly ${likely}), so that Medic waits for their failover`,
    ),
  ];
}
