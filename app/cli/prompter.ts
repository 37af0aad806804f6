import { createInterface } from 'node:readline';
import type { Screen } from './screen.js';

export interface Prompter {
  /** Returns the typed line, trimmed, or `null` if the user cancels with Ctrl-D or Ctrl-C. */
  ask(prompt: string): Promise<string | null>;
}

export interface PrompterStreams {
  readonly input: NodeJS.ReadableStream;
  readonly output: NodeJS.WritableStream;
}

/** Releases the terminal between questions, so that an editor can use it. */
export function createPrompter({ input, output }: PrompterStreams): Prompter {
  return {
    ask: (prompt) =>
      new Promise((answer) => {
        const lines = createInterface({ input, output, terminal: 'isTTY' in input && input.isTTY === true });
        let typed: string | null = null;
        lines.once('close', () => answer(typed));
        lines.once('SIGINT', () => lines.close());
        lines.question(prompt, (line) => {
          typed = line.trim();
          lines.close();
        });
      }),
  };
}

/** Returns a prompt on this process's terminal, or `null` if the session is not interactive. */
export function createTerminalPrompter(screen: Screen): Prompter | null {
  const { stdin: input, stdout: output } = process;
  return input.isTTY && screen.isTty ? createPrompter({ input, output }) : null;
}
