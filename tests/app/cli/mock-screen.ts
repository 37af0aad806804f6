import { createScreen, type Screen } from '../../../app/cli/screen.js';

/** A mock screen that records its output. */
export interface MockScreen {
  readonly screen: Screen;
  /** Returns the stdout output as lines. */
  out(): string[];
  /** Returns the stderr output as lines. */
  err(): string[];
}

/**
 * Mocks a terminal that is `columns` wide, or piped output if `columns` is omitted. Colour is off unless `env` enables
 * it.
 */
export function createMockScreen({
  columns,
  env = { NO_COLOR: '1' },
}: {
  columns?: number;
  env?: NodeJS.ProcessEnv;
} = {}): MockScreen {
  const written = { out: '', err: '' };
  const screen = createScreen({
    stdout: {
      write: (text) => {
        written.out += text;
      },
      isTTY: columns !== undefined,
      columns,
    },
    stderr: {
      write: (text) => {
        written.err += text;
      },
      isTTY: columns !== undefined,
      columns,
    },
    env,
  });
  const lines = (text: string) => (text === '' ? [] : text.replace(/\n$/, '').split('\n'));
  return { screen, out: () => lines(written.out), err: () => lines(written.err) };
}
