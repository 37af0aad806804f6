import type { Client } from '@temporalio/client';
import pLimit from 'p-limit';
import { type ErrorCode, MedicError } from '../../src/domain/errors.js';
import type { TicketId } from '../../src/domain/ids.js';
import type { ReplaySummary } from '../../src/domain/replay/summary.js';
import { compiledFile } from '../../src/util/package-root.js';
import type { TicketRepository } from '../client/ticket-repository.js';
import { loadTicketHistory, type TicketHistory } from './ticket-history.js';

export interface RerunRequest extends TicketHistory {
  readonly home: string;
  readonly ticket: TicketId;
  readonly turn: number;
}

export type RerunReply =
  | { readonly ok: true; readonly summary: ReplaySummary }
  | { readonly ok: false; readonly code: ErrorCode; readonly message: string };

export interface ReplayerOptions {
  readonly home: string;
  /** The medic.yaml that loads the user's own service types, if there is one. */
  readonly configFile: string | null;
  readonly client: Client | null;
  readonly repository: Pick<TicketRepository, 'archived'>;
  /** Includes the time spent waiting for other replays. */
  readonly timeoutMs?: number;
}

/** Reruns today's rules on a ticket from a turn. Throws `MEDIC_WEB_RATE` if too many replays are waiting. */
export type Replayer = (ticket: TicketId, turn: number) => Promise<ReplaySummary>;

const TIMEOUT_MS = 60_000;
export const MAX_REPLAYS = 4;
const MAX_HEAP_MB = 1_024;

/**
 * Runs one replay at a time, each in a process of its own. Parsing a history and loading the workflow code would block
 * a worker's event loop for seconds, and only a process can be stopped at its deadline.
 */
export function createReplayer({ timeoutMs = TIMEOUT_MS, ...options }: ReplayerOptions): Replayer {
  const oneByOne = pLimit(1);
  const started = new Map<string, Promise<ReplaySummary>>();
  return async (ticket, turn) => {
    const key = `${ticket} ${turn}`;
    const shared = started.get(key);
    if (shared) return shared;
    if (started.size >= MAX_REPLAYS)
      throw new MedicError('MEDIC_WEB_RATE', `${MAX_REPLAYS} other replays are running or waiting`);
    const deadline = Date.now() + timeoutMs;
    const result = oneByOne(() => runReplay(options, { ticket, turn, deadline })).finally(() => started.delete(key));
    started.set(key, result);
    return result;
  };
}

async function runReplay(
  { home, configFile, client, repository }: ReplayerOptions,
  { ticket, turn, deadline }: { readonly ticket: TicketId; readonly turn: number; readonly deadline: number },
): Promise<ReplaySummary> {
  const load = () => loadTicketHistory(ticket, { client, repository });
  const request: RerunRequest = {
    ...(await (client ? client.withDeadline(deadline, load) : load())),
    home,
    ticket,
    turn,
  };
  // Loaded on first use, because a worker that only monitors would keep 1.5 MB for it.
  const { execaNode } = await import('execa');
  const { ipcOutput, timedOut, stderr } = await execaNode(compiledFile('app/replay/main.ts'), {
    ipcInput: { ...request },
    nodeOptions: [`--max-old-space-size=${MAX_HEAP_MB}`],
    env: configFile === null ? {} : { MEDIC_CONFIG: configFile },
    timeout: Math.max(1, deadline - Date.now()),
    killSignal: 'SIGKILL',
    reject: false,
  });
  const reply = ipcOutput[0] as RerunReply | undefined;
  if (reply?.ok) return reply.summary;
  if (reply) throw new MedicError(reply.code, reply.message);
  if (!timedOut) throw new Error(`the replay of ${ticket} crashed: ${stderr}`);
  throw new MedicError(
    'MEDIC_WEB_FAILED',
    `the replay of ${ticket} took too long and was stopped`,
    `Run \`./medic replay ${ticket}\`, which has no time limit.`,
  );
}
