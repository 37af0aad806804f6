import { spawn } from 'node:child_process';

const TAIL_BYTES = 64 * 1024;

// Shell script that runs a program alongside a watchdog. The watchdog reads file descriptor 3 and kills the process
// group when the parent's end of that pipe closes. Nothing is ever written to the pipe.
const KILL_WITH_PARENT_SCRIPT = '(read -r _; kill -KILL 0) <&3 >/dev/null 2>&1 & exec "$@" 3<&-';

/**
 * Runs a program in its own process group and collects its output. The group is killed when the program exits, or when
 * this process ends for any reason.
 *
 * Never throws. `code` is 127 if the program cannot be started, and `null` if it exceeds `timeoutMs` (no limit by
 * default), is aborted by `signal`, or is stopped because its output matches `stopAt`.
 *
 * @returns {Promise<{code: number | null, output: string}>} `output` contains the last 64 KiB of stdout and stderr
 *   combined.
 */
export function run(command, args, { cwd = process.cwd(), env = process.env, timeoutMs = 0, signal, stopAt } = {}) {
  return new Promise((resolve) => {
    const child = spawn('/bin/sh', ['-c', KILL_WITH_PARENT_SCRIPT, 'sh', command, ...args], {
      cwd,
      env,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    });
    const letGo = () => child.stdio[3].destroy();
    const timer = timeoutMs && setTimeout(letGo, timeoutMs);
    let output = '';
    const keep = (chunk) => {
      output = (output + chunk).slice(-TAIL_BYTES);
      if (stopAt?.test(output)) letGo();
    };
    const settle = (code, text) => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', letGo);
      resolve({ code, output: text });
    };
    signal?.addEventListener('abort', letGo);
    child.stdout.on('data', keep);
    child.stderr.on('data', keep);
    child.on('exit', letGo);
    child.on('error', (error) => settle(127, error.message));
    child.on('close', (code) => settle(code, output));
  });
}
