import { readFile } from 'node:fs/promises';
import { describe, expect, it } from '@jest/globals';
import { createLocalHost } from '../../../src/host/local.js';
import { until } from '../../support/until.js';

const PATH = '/usr/local/bin:/usr/bin:/bin';
const host = createLocalHost({ name: 'here', path: PATH });

/** Waits until the process is gone, or is a zombie waiting for init to reap it. */
const waitForExit = (pid: number) =>
  until(`process ${pid} is gone`, async () => {
    const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => ') gone');
    return /\) (gone|Z|X)/.test(stat) || undefined;
  });

const parsePid = (text: string): number => Number(/pid=(\d+)/.exec(text)?.[1]);

describe('the local host', () => {
  it('returns the exit code, stdout and stderr of a command', async () => {
    const outcome = await host.run({ command: 'echo out; echo err >&2; exit 3', timeoutMs: 5_000 });
    expect(outcome).toMatchObject({ exitCode: 3, signal: null, timedOut: false, leftover: false, escaped: false });
    expect(outcome.head.split('\n').sort()).toEqual(['', 'err', 'out']);
    expect(outcome.bytes).toBe(8);
  });

  it('runs commands with a small fixed environment, empty stdin and / as the working directory', async () => {
    const { head } = await host.run({ command: 'env | sort; pwd; read -r x || echo "no input"', timeoutMs: 5_000 });
    const names = head.split('\n').map((line) => line.replace(/=.*/, ''));
    expect(names).toEqual(['LANG', 'PATH', 'PWD', 'SHLVL', '_', '/', 'no input', '']);
  });

  it('runs bash rather than sh, so `&>` writes to a file instead of starting a background job', async () => {
    const { head } = await host.run({ command: 'f=$(mktemp); echo A &> "$f"; cat "$f"; rm "$f"', timeoutMs: 5_000 });
    expect(head).toBe('A\n');
  });

  it('kills the whole process group on timeout, including descendants that hold the output open', async () => {
    const outcome = await host.run({ command: 'sleep 60 & echo pid=$!; sleep 60', timeoutMs: 1_000 });
    expect(outcome).toMatchObject({ timedOut: true, exitCode: null, signal: 'SIGTERM', escaped: false });
    await waitForExit(parsePid(outcome.head));
  });

  it('kills a process that ignores SIGTERM after the grace period', async () => {
    const command = "trap '' TERM; sleep 60 & echo pid=$!; while :; do sleep 0.1; done";
    const outcome = await host.run({ command, timeoutMs: 1_000, killAfterMs: 300 });
    expect(outcome).toMatchObject({ timedOut: true, signal: 'SIGKILL' });
    await waitForExit(parsePid(outcome.head));
  });

  it('kills and reports processes that the command left behind, and keeps their late output', async () => {
    // The subshell prints as soon as its parent has exited.
    const command = '(while kill -0 $$ 2>&-; do :; done; echo late; sleep 60) & echo pid=$!; exit 0';
    const outcome = await host.run({ command, timeoutMs: 20_000 });
    expect(outcome).toMatchObject({ exitCode: 0, timedOut: false, leftover: true });
    expect(outcome.head).toContain('late');
    await waitForExit(parsePid(outcome.head));
  });

  it('does not wait for a process that left the group and holds the output open', async () => {
    const outcome = await host.run({ command: 'setsid sleep 60 & echo pid=$!', timeoutMs: 20_000 });
    expect(outcome).toMatchObject({ exitCode: 0, timedOut: false, escaped: true });
    process.kill(parsePid(outcome.head), 'SIGKILL');
  });

  it('keeps the head and tail of output of any length, and counts all its bytes', async () => {
    const sunk: number[] = [];
    const outcome = await host.run({
      command: 'echo first; head -c 30000000 /dev/zero | tr "\\0" x; echo; echo last',
      timeoutMs: 20_000,
      headBytes: 6,
      tailBytes: 5,
      sinkBytes: 1_000,
      sink: (chunk) => sunk.push(chunk.length),
    });
    expect(outcome).toMatchObject({ exitCode: 0, head: 'first\n', tail: 'last\n', bytes: 30_000_012 });
    expect(sunk.reduce((a, b) => a + b, 0)).toBe(1_000);
  });

  it('stops a command promptly after cancellation', async () => {
    const abort = new AbortController();
    const seen: string[] = [];
    const sink = (chunk: Uint8Array) => {
      seen.push(String(chunk));
      abort.abort();
    };
    const outcome = await host.run({ command: 'echo started; sleep 60', timeoutMs: 20_000, sink }, abort.signal);
    expect(outcome).toMatchObject({ canceled: true, timedOut: false, signal: 'SIGTERM' });
  });

  it('runs nothing once it is canceled', async () => {
    const outcome = await host.run({ command: 'echo x', timeoutMs: 1_000 }, AbortSignal.abort());
    expect(outcome).toMatchObject({ canceled: true, failure: 'the command was canceled before it started', bytes: 0 });
  });

  it('returns a failure instead of throwing when bash is missing', async () => {
    const nowhere = createLocalHost({ name: 'here', path: '/nonexistent' });
    const outcome = await nowhere.run({ command: 'true', timeoutMs: 1_000 });
    expect(outcome.exitCode).toBeNull();
    expect(outcome.failure).toContain('ENOENT');
  });
});
