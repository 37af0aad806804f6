import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { toShellOutcome } from '../../../activities/act-outcome.js';
import { createJournal, type JournalLimits } from '../../../src/host/journal.js';
import { createLocalHost } from '../../../src/host/local.js';
import { createSupervisedHost, LOGIN_SHELL } from '../../../src/host/supervised.js';
import { until } from '../../support/until.js';

const root = mkdtempSync(join(tmpdir(), 'medic-background-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const plain = createLocalHost({ name: 'here', path: '/usr/bin:/bin' });
const supervised = createSupervisedHost({ name: 'here', ...LOGIN_SHELL, from: plain, explain: String });

/** A server that prints all the time, and exits when asked to. It dies if nothing reads its output. */
const APP = `#!/bin/bash
echo $$ > pid
for _ in {1..600}; do echo serving || exit; [ -e ask ] && exec touch answer; sleep 0.05; done`;

function isRunning(pid: number): boolean {
  try {
    return !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ');
  } catch {
    return false;
  }
}

function prepare(host: typeof supervised) {
  const dir = mkdtempSync(join(root, 'step-'));
  writeFileSync(join(dir, 'app'), APP, { mode: 0o755 });
  const key = { run: 'r', proposal: 'p', step: 1, try: 1 };
  return {
    run: (command: string, limits: Partial<JournalLimits> = {}, signal?: AbortSignal) =>
      createJournal({ host, dir }).runOnce(
        { key, command: `cd ${dir}; ${command}`, limits: { timeoutMs: 20_000, ...limits } },
        signal,
      ),
    getPid: () =>
      until('the app has started', () =>
        existsSync(join(dir, 'pid')) ? Number(readFileSync(join(dir, 'pid'), 'utf8')) || undefined : undefined,
      ),
    async expectAnswer() {
      writeFileSync(join(dir, 'ask'), '');
      await until('the app answers', () => existsSync(join(dir, 'answer')) || undefined);
    },
  };
}

describe.each([
  ['a plain', plain],
  ['a supervised', supervised],
])('a step on %s host', (_, host) => {
  it.concurrent.each([
    ['nohup ./app &', 'ok'],
    ['./app > log 2>&1 &', 'ok'],
    ['setsid ./app &', 'ok'],
    ['(env -i setsid ./app < /dev/null > /dev/null 2>&1 &)', 'ok'],
    ['./app & exit 3', 'failed'],
  ])('leaves `%s` running, and says so', async (command, outcome) => {
    const { run, getPid, expectAnswer } = prepare(host);
    const result = toShellOutcome(await run(command), { journal: 'j', host });
    expect(result).toMatchObject({ outcome, reason: expect.stringContaining(`app (PID ${await getPid()})`) });
    await expectAnswer();
  });

  it('does not report a background process that failed at once, and keeps its error', async () => {
    const once = await prepare(host).run('nohup ./missing &');
    expect(once).toMatchObject({
      outcome: { background: [], escaped: false, head: expect.stringContaining('missing') },
    });
  });

  it('ends even a detached process that ignores SIGTERM when it times out', async () => {
    const { run, getPid } = prepare(host);
    const once = await run("(trap '' TERM; setsid ./app > log 2>&1 &); sleep 60", {
      timeoutMs: 2_000,
      killAfterMs: 200,
    });
    expect(once).toMatchObject({ outcome: { timedOut: true, background: [] } });
    expect(isRunning(await getPid())).toBe(false);
  });

  it('ends a detached process when it is cancelled', async () => {
    const { run, getPid } = prepare(host);
    const abort = new AbortController();
    const once = run('setsid ./app & sleep 60', {}, abort.signal);
    const pid = await getPid();
    abort.abort();
    expect(await once).toMatchObject({ outcome: { canceled: true, background: [] } });
    expect(isRunning(pid)).toBe(false);
  });

  it("spares a typed change's detached rollback timer when it times out", async () => {
    const { run, expectAnswer } = prepare(host);
    const once = await run('setsid ./app > log 2>&1 & sleep 60', { timeoutMs: 1_000, ignoresDetached: true });
    expect(once).toMatchObject({ outcome: { timedOut: true } });
    await expectAnswer();
  });

  it('differs from a query, which leaves nothing running', async () => {
    const { head, leftover } = await host.run({ command: 'nohup sleep 60 & echo $!', timeoutMs: 20_000 });
    expect(leftover).toBe(true);
    await until('the process has gone', () => !isRunning(Number(head)) || undefined);
  });
});
