import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import pLimit from 'p-limit';
import { toOneLine } from '../../../domain/text/plain-text.js';
import { type Arguments, type Filter, holdLines, refuse } from './stage.js';

const TIMEOUT_MS = 10_000;
const MAX_OUTPUT_BYTES = 16 * 1024 ** 2;
/** A page of WebAssembly memory is 64 KiB, so this is 512 MiB. */
const NODE_FLAGS = ['--wasm-max-mem-pages=8192', '--max-old-space-size=256'];
const inTurn = pLimit(2);

const RUN_JQ = `
const [library, program, ...flags] = process.argv.slice(1);
require('node:stream/consumers').text(process.stdin)
  .then((input) => require(library).raw(input, program, flags))
  .then(({ stdout, stderr, exitCode }) => {
    process.stdout.write(stdout);
    process.stderr.write(stderr);
    process.exitCode = exitCode;
  })
  .catch((error) => {
    process.stderr.write(String(error.message));
    process.exitCode = 1;
  });`;

/**
 * jq is compiled to WebAssembly, and so sees no file, network or environment. It runs in a process of its own, because
 * a jq program can loop or allocate without end.
 */
export function buildJq({ has, operands: [program = '.', ...files] }: Arguments): Filter {
  if (files.length > 0 || program.startsWith('-')) refuse('jq takes one program, and no file');
  const flags = [...'rcsSjR'].flatMap((flag) => (has(flag) ? `-${flag}` : []));
  return {
    async *run(lines) {
      const input = (await holdLines(lines)).join('\n');
      const output = await inTurn(runJq, input, [program, ...flags]);
      if (output !== '') yield* output.replace(/\n$/, '').split('\n');
    },
  };
}

async function runJq(input: string, args: readonly string[]): Promise<string> {
  const library = createRequire(import.meta.url).resolve('jq-wasm');
  const running = promisify(execFile)(process.execPath, [...NODE_FLAGS, '-e', RUN_JQ, '--', library, ...args], {
    env: {},
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
    maxBuffer: MAX_OUTPUT_BYTES,
  });
  running.child.stdin?.on('error', () => {}).end(input);
  const { stdout, stderr } = await running.catch((error: { stderr?: string; code?: unknown }) => ({
    stdout: '',
    stderr:
      (typeof error.code === 'number' && error.stderr) ||
      'jq was stopped: it can use 10 s and 512 MiB, and print 16 MiB',
  }));
  // jq goes on after an error in one input, so its output would silently lack that part.
  return stderr === '' ? stdout : refuse(toOneLine(stderr, 400));
}
