import type { CommandOutcome, Host, ShellRequest } from './host.js';

export interface CollectedOutput {
  readonly outcome: CommandOutcome;
  /** Combined stdout and stderr, up to `maxBytes`. */
  readonly output: string;
}

interface CollectRequest
  extends Pick<
    ShellRequest,
    'command' | 'input' | 'timeoutMs' | 'canShareConnection' | 'isPeriodic' | 'isBrief' | 'read'
  > {
  readonly maxBytes: number;
}

export async function runAndCollect(
  host: Host,
  { maxBytes, ...request }: CollectRequest,
  signal?: AbortSignal,
): Promise<CollectedOutput> {
  const chunks: Uint8Array[] = [];
  const outcome = await host.run({ ...request, sink: (chunk) => chunks.push(chunk), sinkBytes: maxBytes }, signal);
  return { outcome, output: Buffer.concat(chunks).toString('utf8') };
}

export function explainMissingExitCode({
  failure,
  exceeded,
  timedOut,
  canceled,
  exitCode,
  signal,
  bytes,
}: CommandOutcome): string | null {
  if (failure !== null) return failure;
  if (exceeded !== null) return LIMIT_EXCEEDED_MESSAGES[exceeded];
  if (timedOut) return `the command timed out${bytes > 0 ? ', so its output is incomplete' : ''}`;
  if (canceled) return 'the command was cancelled';
  return exitCode === null ? `the command was killed by ${signal}` : null;
}

const LIMIT_EXCEEDED_MESSAGES: Readonly<Record<NonNullable<CommandOutcome['exceeded']>, string>> = {
  memory: 'the command was killed for exceeding the memory limit',
  processes: 'the command was killed for exceeding the process limit',
  output: 'the command was killed for exceeding the output limit',
};
