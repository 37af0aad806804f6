import { chmodSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { createJournal } from '../../../src/host/journal.js';
import { buildStopperScript } from '../../../src/host/journal-scripts.js';
import { createLocalHost } from '../../../src/host/local.js';
import { createSshHost, JOURNAL_DIR } from '../../../src/host/ssh.js';
import { waitForGroupsToExit } from '../../app/instance/process/process-groups.js';
import { until } from '../../support/until.js';
import { withHome } from '../evidence/home.js';

/**
 * Mock `ssh` that behaves like sshd. It joins the arguments after the address into one command for the user's shell,
 * which keeps running when the `ssh` client exits.
 */
const SSH = `#!/bin/sh
echo "$@" >> "$HOME/ssh-arguments"
while [ "$1" != -- ]; do shift; done
[ "$2" = away ] && { echo "ssh: connect to host away port 22: Connection refused" >&2; exit 255; }
shift 2
[ -e "$HOME/greeting" ] && cat "$HOME/greeting"
cd "$HOME" && setsid --wait sh -c "$*"
`;

const withSsh = <T>(
  work: (on: { host(address?: string): ReturnType<typeof createSshHost>; home: string }) => Promise<T>,
) =>
  withHome((home) => {
    writeFileSync(join(home, 'ssh'), SSH);
    chmodSync(join(home, 'ssh'), 0o755);
    const from = createLocalHost({ name: 'here', path: `${home}:/usr/bin:/bin`, env: { HOME: home } });
    return work({ home, host: (address = 'kv-1') => createSshHost({ name: 'kv-1', address, from }) });
  });

/** Returns the trimmed content of the file, or `undefined` if it is missing or empty. */
const readTrimmed = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8').trim() || undefined : undefined);

describe('an SSH host', () => {
  it.each([
    [`echo "it's $((1 + 1))"`, 0, "it's 2\n"],
    [`printf '%s|' a 'b c' "d'e"; exit 3`, 3, "a|b c|d'e|"],
    ['echo $0; [[ a == a ]] && echo bash', 0, 'bash\nbash\n'],
  ])('runs the exact command in bash: %s', (command, exitCode, head) =>
    withSsh(async ({ host }) => {
      expect(await host().run({ command, timeoutMs: 10_000 })).toMatchObject({ exitCode, head, failure: null });
    }),
  );

  it.each([10, 5_000])('keeps a script of %i words apart from its input', (count) =>
    withSsh(async ({ host }) => {
      const text = 'é\\✓ '.repeat(count);
      const request = { command: `printf %s '${text}' | wc -c; cat`, input: 'echo one\ntwo', timeoutMs: 10_000 };
      expect(await host().run(request)).toMatchObject({ exitCode: 0, head: `${7 * count}\necho one\ntwo\n` });
    }),
  );

  it("keeps the action journal in the remote user's home directory, and runs each action once", () =>
    withSsh(async ({ host, home }) => {
      const journal = createJournal({ host: host(), dir: '/a/folder/of/this/machine' });
      const key = { run: 'r', proposal: 'p', step: 1, try: 1 };
      const once = { key, command: 'echo ran >> acts', limits: { timeoutMs: 10_000 } };
      expect(await journal.runOnce(once)).toMatchObject({ kind: 'ran', outcome: { exitCode: 0 } });
      expect(await journal.runOnce(once)).toMatchObject({ kind: 'already', entry: { state: 'finished' } });
      expect(readFileSync(join(home, 'acts'), 'utf8')).toBe('ran\n');
      expect(readdirSync(join(home, '.local/state/medic/journal'))).toEqual(['r.p.1.1']);
    }));

  it('reads the journal when the login banner contains empty lines', () =>
    withSsh(async ({ host, home }) => {
      writeFileSync(join(home, 'greeting'), 'Welcome\n\nstate=none\n\nNo trespassing\n\n');
      const journal = createJournal({ host: host(), dir: '/a/folder/of/this/machine' });
      const once = { key: { run: 'r', proposal: 'p', step: 1, try: 1 }, command: 'echo ran' };
      expect(await journal.runOnce({ ...once, limits: { timeoutMs: 10_000 } })).toMatchObject({
        kind: 'ran',
        outcome: { exitCode: 0, head: 'ran\n' },
      });
    }));

  it('also kills a timed-out query on the remote host', () =>
    withSsh(async ({ host, home }) => {
      const command = 'ps -o pgid= $$ > group; sleep 60 & sleep 60';
      expect(await host().run({ command, timeoutMs: 2_000 })).toMatchObject({ timedOut: true });
      const group = Number(readTrimmed(join(home, 'group')));
      expect(group).toBeGreaterThan(1);
      await waitForGroupsToExit([group]);
    }));

  it('stops a cancelled action on the remote host, and records that in the remote journal', () =>
    withSsh(async ({ host, home }) => {
      const journal = createJournal({ host: host(), dir: '/a/folder/of/this/machine' });
      const key = { run: 'r', proposal: 'p', step: 1, try: 1 };
      const command = 'echo $$ > pid; sleep 60 & sleep 60; echo late >> acts';
      const cancelling = new AbortController();
      const running = journal.runOnce({ key, command, limits: { timeoutMs: 90_000 } }, cancelling.signal);
      const pid = await until('the command to run there', () => readTrimmed(join(home, 'pid')));
      cancelling.abort();
      expect(await running).toMatchObject({ kind: 'ran', outcome: { canceled: true } });
      await waitForGroupsToExit([Number(pid)]);
      expect(existsSync(join(home, 'acts'))).toBe(false);
    }));

  it('does not run a command that arrives after its cancellation', () =>
    withSsh(async ({ host, home }) => {
      const journal = createJournal({ host: host(), dir: '/a/folder/of/this/machine' });
      const entry = `${JOURNAL_DIR}/r.p.1.1`;
      await host().run({ command: buildStopperScript({ entry, waitMs: 1_000 }), timeoutMs: 10_000 });
      const once = { key: { run: 'r', proposal: 'p', step: 1, try: 1 }, command: 'echo late >> acts' };
      expect(await journal.runOnce({ ...once, limits: { timeoutMs: 10_000 } })).toMatchObject({
        kind: 'already',
        entry: { state: 'finished', outcome: { canceled: true } },
      });
      expect(existsSync(join(home, 'acts'))).toBe(false);
    }));

  it('runs nothing when unreachable, and reports the error from ssh', () =>
    withSsh(async ({ host }) => {
      expect(await host('away').run({ command: 'true', timeoutMs: 10_000 })).toMatchObject({
        exitCode: null,
        failure: 'ssh: connect to host away port 22: Connection refused',
      });
    }));
});

it('tries one login for all the queries that wait for a host that refuses it', () =>
  withSsh(async ({ home }) => {
    const sharingEnv = { HOME: home, PATH: `${home}:/usr/bin:/bin` };
    const from = createLocalHost({ name: 'here', path: sharingEnv.PATH, env: sharingEnv });
    const query = () =>
      createSshHost({ name: 'kv-1', address: 'away', from, sharingEnv }).run({
        command: 'true',
        timeoutMs: 30_000,
        canShareConnection: true,
      });
    for (const { failure } of await Promise.all(Array.from({ length: 12 }, query)))
      expect(failure).toContain('Connection refused');
    expect(readTrimmed(join(home, 'ssh-arguments'))?.split('\n')).toHaveLength(1);
  }));
