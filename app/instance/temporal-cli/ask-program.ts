import { type ExecFileException, execFile } from 'node:child_process';

/** How a program ended. `code` is null for one that could not be started or was cut off. */
export interface Answer {
  readonly code: number | null;
  readonly isLate: boolean;
  /** stdout, then stderr. */
  readonly output: string;
}

/** Runs a program to its end and never throws. Not by execa, whose loading alone would double the time of a setup that has nothing to do. */
export const askProgram = (
  program: string,
  args: readonly string[],
  { env, withinMs }: { readonly env: NodeJS.ProcessEnv; readonly withinMs: number },
): Promise<Answer> =>
  new Promise((resolve) => {
    const child = execFile(program, args, { env, timeout: withinMs, killSignal: 'SIGKILL' }, (error, stdout, stderr) =>
      resolve({ code: codeOf(error), isLate: error?.killed === true, output: stdout + stderr }),
    );
    child.stdin?.end();
  });

/** Of a program that could not be started `code` is a word like ENOENT. */
const codeOf = (error: ExecFileException | null): number | null =>
  error === null ? 0 : typeof error.code === 'number' ? error.code : null;
