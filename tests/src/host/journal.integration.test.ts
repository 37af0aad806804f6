import { spawn } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createJournal, type Journal, type JournalEntry, type JournalKey } from '../../../src/host/journal.js';
import { buildWrapperScript } from '../../../src/host/journal-scripts.js';
import { createLocalHost } from '../../../src/host/local.js';
import { until } from '../../support/until.js';

const PATH = '/usr/local/bin:/usr/bin:/bin';
let dir: string;
let journal: Journal;
let next = 0;

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'medic-journal-'));
  journal = createJournal({ host: createLocalHost({ name: 'here', path: PATH }), dir });
});

afterAll(() => rm(dir, { recursive: true, force: true }));

const newKey = (): JournalKey => {
  next += 1;
  return { run: 'run1', proposal: 'p1', step: next, try: 1 };
};

const entryFolder = (key: JournalKey): string => join(dir, `run1.p1.${key.step}.1`);
const limits = { timeoutMs: 10_000 };
const ceiling = { memoryMib: 500, processes: 50 };

describe('the host journal', () => {
  it('runs a command once, and returns the recorded result on a repeat', async () => {
    const key = newKey();
    const file = join(dir, 'count');
    const once = { key, command: `echo ran >> ${file}; echo hello; exit 4`, limits };
    const first = await journal.runOnce(once);
    expect(first).toMatchObject({ kind: 'ran', outcome: { exitCode: 4, head: 'hello\n', bytes: 6, leftover: false } });
    const second = await journal.runOnce(once);
    expect(second).toMatchObject({
      kind: 'already',
      entry: { state: 'finished', outcome: { exitCode: 4, head: 'hello\n' } },
    });
    expect(await readFile(file, 'utf8')).toBe('ran\n');
  });

  it('runs nothing for a key that was already closed, and keeps the record of a command that had started', async () => {
    const key = newKey();
    const file = join(dir, 'closed');
    const once = { key, command: `echo ran >> ${file}`, limits };
    expect(await journal.close(key)).toEqual({ state: 'none' });
    expect(await journal.close(key)).toEqual({ state: 'none' });
    expect(await journal.runOnce(once)).toEqual({ kind: 'already', entry: { state: 'none' } });
    await expect(readFile(file, 'utf8')).rejects.toMatchObject({ code: 'ENOENT' });
    const other = { ...once, key: newKey() };
    await journal.runOnce(other);
    expect(await journal.close(other.key)).toMatchObject({ state: 'finished', outcome: { exitCode: 0 } });
  });

  it('runs once when there are concurrent requests', async () => {
    const key = newKey();
    const file = join(dir, 'parallel');
    const once = { key, command: `echo ran >> ${file}; sleep 0.3`, limits };
    const answers = await Promise.all(Array.from({ length: 6 }, () => journal.runOnce(once)));
    expect(answers.map(({ kind }) => kind).sort()).toEqual([
      'already',
      'already',
      'already',
      'already',
      'already',
      'ran',
    ]);
    expect(await readFile(file, 'utf8')).toBe('ran\n');
  });

  it('records the exact bytes of the command, quotes and newlines included', async () => {
    const key = newKey();
    const command = `printf '%s|' "it's" 'a "b"' \\$x\necho 'two lines'`;
    expect(await journal.runOnce({ key, command, limits })).toMatchObject({
      kind: 'ran',
      outcome: { head: `it's|a "b"|$x|two lines\n` },
    });
    expect(await readFile(join(entryFolder(key), 'command'), 'utf8')).toBe(command);
  });

  it('reports state none for an unused key', async () => {
    expect(await journal.read(newKey())).toEqual({ state: 'none' });
  });

  it('reports state none when the wrapper was killed before claiming the key, and leaves the key usable', async () => {
    const key = newKey();
    // Make the wrapper script kill itself just before the `ln` command with which it reserves the right to run. The
    // files that it leaves behind must not stop a later attempt from running the command.
    const script = buildWrapperScript({
      entry: entryFolder(key),
      command: 'true',
      timeoutMs: 1_000,
      killAfterMs: 100,
      outBytes: 1_024,
      ceiling,
    });
    const untilClaim = `${script.slice(0, script.indexOf('if ! ln '))}kill -KILL $$`;
    await new Promise((resolve) => spawn('bash', ['-c', untilClaim]).once('exit', resolve));
    expect(await journal.read(key)).toEqual({ state: 'none' });
    expect(await journal.runOnce({ key, command: 'exit 5', limits })).toMatchObject({
      kind: 'ran',
      outcome: { exitCode: 5 },
    });
  });

  it('lets a command finish and records it, even after its runner gets SIGKILL', async () => {
    const key = newKey();
    const runner = await startRunner({ key, command: 'sleep 0.6; echo done; exit 7' });
    await waitForEntry(key, ({ state }) => state === 'started');
    process.kill(runner, 'SIGKILL');
    expect(await journal.read(key)).toMatchObject({ state: 'started', running: true });
    expect(await journal.runOnce({ key, command: 'echo again', limits })).toMatchObject({ kind: 'already' });
    await waitForEntry(key, ({ state }) => state === 'finished');
    expect(await journal.read(key)).toMatchObject({ state: 'finished', outcome: { exitCode: 7, head: 'done\n' } });
  });

  it.each([
    [
      'it arrives in pieces, as it may on a busy host',
      String.raw`code=$?; printf '%s' "${'$'}{code%?}"; sleep 0.2; printf '%s' "${'$'}{code#?}"; sleep 0.2; printf '\n'`,
    ],
    ['its first copy is lost, as it may be with Bash 4.2', String.raw`printf '\n%s\n' "$?"`],
  ])('records the whole exit code when %s', async (_, report) => {
    const key = newKey();
    const script = buildWrapperScript({
      entry: entryFolder(key),
      command: 'exit 42',
      timeoutMs: 5_000,
      killAfterMs: 100,
      outBytes: 1_024,
      ceiling,
    });
    const whole = String.raw`printf '%s\n' "$?" "$?"`;
    expect(script.split(whole)).toHaveLength(2);
    const run = spawn('bash', ['-c', script.replace(whole, () => report)]);
    await new Promise((resolve) => run.once('exit', resolve));
    expect(await journal.read(key)).toMatchObject({ state: 'finished', outcome: { exitCode: 42 } });
  });

  it('enforces the timeout of a command, even after its runner gets SIGKILL', async () => {
    const key = newKey();
    const runner = await startRunner({ key, command: 'sleep 60', timeoutMs: 700 });
    await waitForEntry(key, ({ state }) => state === 'started');
    process.kill(runner, 'SIGKILL');
    await waitForEntry(key, ({ state }) => state === 'finished');
    expect(await journal.read(key)).toMatchObject({ outcome: { timedOut: true, exitCode: null, signal: 'SIGTERM' } });
  });

  it('reports started but not running when both the wrapper and its command were killed', async () => {
    const key = newKey();
    const answer = journal.runOnce({ key, command: 'sleep 60', limits });
    await waitForEntry(key, ({ state }) => state === 'started');
    const group = await until(
      'the group is recorded',
      async () => (await readFile(join(entryFolder(key), 'group'), 'utf8').catch(() => '')).trim() || undefined,
    );
    const wrapper = /pid=(\d+)/.exec(await readFile(join(entryFolder(key), 'started'), 'utf8'))?.[1];
    process.kill(-Number(wrapper), 'SIGKILL');
    expect(await journal.read(key)).toMatchObject({ state: 'started', running: true });
    process.kill(-Number(group), 'SIGKILL');
    expect(await answer).toMatchObject({ kind: 'unknown' });
    await waitForEntry(key, (entry) => entry.state === 'started' && !entry.running);
  });

  it('kills a command and its descendants on timeout, and records the result', async () => {
    const answer = await journal.runOnce({
      key: newKey(),
      command: "trap '' TERM; sleep 60 & sleep 60",
      limits: { timeoutMs: 200, killAfterMs: 300 },
    });
    expect(answer).toMatchObject({ kind: 'ran', outcome: { timedOut: true, signal: 'SIGKILL', canceled: false } });
  });

  it('stops a command soon after cancellation, and records the result', async () => {
    const key = newKey();
    const abort = new AbortController();
    const answer = journal.runOnce({ key, command: 'echo begun; sleep 60', limits }, abort.signal);
    await waitForEntry(key, (entry) => entry.state === 'started' && entry.output.head === 'begun\n');
    abort.abort();
    expect(await answer).toMatchObject({
      kind: 'ran',
      outcome: { canceled: true, timedOut: false, signal: 'SIGTERM', head: 'begun\n' },
    });
  });

  it('discards output beyond the limit instead of killing the command', async () => {
    const key = newKey();
    const answer = await journal.runOnce({
      key,
      command: 'head -c 5000000 /dev/zero | tr "\\0" x; exit 6',
      limits: { timeoutMs: 10_000, outBytes: 65_536, headBytes: 3, tailBytes: 2 },
    });
    expect(answer).toMatchObject({ kind: 'ran', outcome: { exitCode: 6, head: 'xxx', tail: 'xx' } });
    expect((await readFile(join(entryFolder(key), 'out'))).length).toBe(65_536);
  });

  it('runs nothing when the journal cannot be written', async () => {
    await writeFile(join(dir, 'file'), '');
    const blocked = createJournal({ host: createLocalHost({ name: 'here', path: PATH }), dir: join(dir, 'file') });
    const marker = join(dir, 'marker');
    const answer = await blocked.runOnce({ key: newKey(), command: `touch ${marker}`, limits });
    const reason =
      "Medic's command journal on the host cannot be written (Not a directory), and commands only run if they can be recorded";
    expect(answer).toEqual({ kind: 'not-run', reason });
    await expect(readFile(marker)).rejects.toThrow('ENOENT');
  });

  it('rejects a key that is not a plain directory name', async () => {
    const key = { ...newKey(), run: '../run' };
    await expect(journal.runOnce({ key, command: 'true', limits })).rejects.toThrow('cannot be part of a journal key');
  });
});

async function waitForEntry(key: JournalKey, wanted: (entry: JournalEntry) => boolean): Promise<void> {
  await until('the journal entry is as wanted', async () => {
    const entry = await journal.read(key);
    return wanted(entry) ? entry : undefined;
  });
}

/**
 * Runs a command and its journal-writing wrapper script from a separate process, so that a test can send that process
 * SIGKILL.
 */
async function startRunner({
  key,
  command,
  timeoutMs = 10_000,
}: {
  key: JournalKey;
  command: string;
  timeoutMs?: number;
}) {
  const script = buildWrapperScript({
    entry: entryFolder(key),
    command,
    timeoutMs,
    killAfterMs: 300,
    outBytes: 65_536,
    ceiling,
  });
  const source = `
    const { spawn } = require('node:child_process');
    spawn('bash', ['--noprofile', '--norc', '-c', process.argv[1]], { detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  `;
  const runner = spawn(process.execPath, ['-e', source, script], { stdio: 'ignore' });
  if (runner.pid === undefined) throw new Error('the runner did not start');
  return runner.pid;
}
