import { type ExecFileException, execFile } from 'node:child_process';

/** A program's result. `code` is `null` if it could not be started or was killed. */
export interface ProgramResult {
  readonly code: number | null;
  readonly isLate: boolean;
  /** stdout, then stderr. */
  readonly output: string;
}

/** Never throws. Avoids execa, whose loading alone would double the time of a setup run with nothing to do. */
export const runProgram = (
  program: string,
  args: readonly string[],
  { env, withinMs }: { readonly env: NodeJS.ProcessEnv; readonly withinMs: number },
): Promise<ProgramResult> =>
  new Promise((resolve) => {
    const child = execFile(program, args, { env, timeout: withinMs, killSignal: 'SIGKILL' }, (error, stdout, stderr) =>
      resolve({ code: getExitCode(error), isLate: error?.killed === true, output: stdout + stderr }),
    );
    child.stdin?.end();
  });

/** Returns the exit code, or `null` if there is none. After a failed start, `error.code` is a string such as ENOENT. */
const getExitCode = (error: ExecFileException | null): number | null =>
  error === null ? 0 : typeof error.code === 'number' ? error.code : null;
