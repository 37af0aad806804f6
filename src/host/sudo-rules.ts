import { quote } from '../util/quote.js';
import { readShellFile } from '../util/shell-file.js';
import { runAndCollect } from './collect.js';
import type { Host } from './host.js';

/** Defines the shell function `sudo_allows COMMAND...`, which tests whether a command would run without a password. */
export const SUDO_ALLOWS = readShellFile('src/host/sudo-allows.sh');

interface SudoAnswers {
  readonly isRoot: boolean;
  readonly answers: readonly ('allowed' | 'denied' | 'unknown')[];
}

/** Asks a host whether sudo would run each command without a password. It runs none of them. */
export async function askSudo(
  host: Host,
  commands: readonly (readonly string[])[],
  signal?: AbortSignal,
): Promise<SudoAnswers> {
  const questions = commands.map((words, at) => `echo "${at} $(ask ${words.map(quote).join(' ')})"`);
  const command = [SUDO_ALLOWS, readShellFile('src/host/ask-sudo.sh'), ...questions].join('\n');
  const request = { command, timeoutMs: 10_000, maxBytes: 64 * 1024, canShareConnection: true, isBrief: true };
  const lines = (await runAndCollect(host, request, signal)).output.split('\n');
  const isRoot = lines.includes('0 root');
  const find = (at: number) => (['allowed', 'denied'] as const).find((answer) => lines.includes(`${at} ${answer}`));
  return { isRoot, answers: commands.map((_, at) => (isRoot ? 'allowed' : (find(at) ?? 'unknown'))) };
}
