import { beforeAll } from '@jest/globals';
import { runCommandLine } from '../../../app/cli/command-line.js';
import { createMockScreen } from './mock-screen.js';

/** Exit code and output lines of a command. */
export interface CommandOutput {
  readonly code: number;
  readonly out: string[];
  readonly err: string[];
}

/**
 * Returns a function that runs CLI commands in the test process. Commands are loaded lazily, and Jest cannot load
 * several at once, so `modules` are loaded before the tests start.
 */
export function createCommandRunner(modules: readonly string[]): (...argv: string[]) => Promise<CommandOutput> {
  beforeAll(async () => {
    for (const name of modules) await import(`../../../app/cli/${name}.js`);
  });
  return async (...argv) => {
    const { screen, out, err } = createMockScreen();
    const code = await runCommandLine(argv, screen);
    return { code, out: out(), err: err() };
  };
}
