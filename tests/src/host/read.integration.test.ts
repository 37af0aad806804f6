import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { createLocalHost } from '../../../src/host/local.js';
import { isReadEnforced, runRead } from '../../../src/host/read.js';
import { createSupervisedHost, LOGIN_SHELL } from '../../../src/host/supervised.js';
import { buildCommandTable } from '../../../src/policy/commands/table.js';
import { withHome } from '../evidence/home.js';

const local = createLocalHost({ name: 'here', path: '/usr/bin:/bin' });
const supervised = createSupervisedHost({ name: 'here', ...LOGIN_SHELL, from: local, explain: (output) => output });

describe.each([
  ['a local host', local],
  ['a supervised host', supervised],
])('a read on %s', (_, host) => {
  const read = (command: string, timeoutMs = 30_000) => runRead(host, { command, timeoutMs, maxBytes: 4_096 });

  it('passes arguments, the folder, output and exit codes to and from a privileged read', async () => {
    const { outcome, output } = await read(`cd /etc && stat --printf '%n "a  b"\t$x' passwd; ls /missing 2>/dev/null`);
    expect({ output, exitCode: outcome.exitCode }).toEqual({ output: 'passwd "a  b"\t$x', exitCode: 2 });
    expect(outcome).toMatchObject({ leftover: false, escaped: false });
  });

  it("starts a privileged read of the table outside the query's folder, where anyone may have put a file", async () => {
    const commands = buildCommandTable([{ program: 'printenv', privilegedRead: 'PWD' }], false);
    const request = { command: 'cd /tmp; printenv PWD', timeoutMs: 30_000, maxBytes: 4_096 };
    expect((await runRead(host, { ...request, commands })).output).toBe('/\n');
  });

  it('runs a read that would load a kernel module only if that is loaded', async () => {
    const readWith = (needsModule: string) => {
      const commands = buildCommandTable([{ program: 'printenv', privilegedRead: 'PWD', needsModule }], false);
      return runRead(host, { command: 'printenv PWD 2>&1', timeoutMs: 30_000, maxBytes: 4_096, commands });
    };
    expect(await readWith('absent_fs')).toMatchObject({
      output: expect.stringMatching(/^medic: .*absent_fs is not loaded.*\n$/),
      outcome: { exitCode: 1 },
    });
    expect((await readWith(readdirSync('/sys/module')[0] ?? '')).output).toBe('/\n');
  });

  it('runs privileged reads side by side, and ends one whose reader has gone', async () => {
    const { output } = await read('ls -d /etc /usr | while read -r path; do ls -d $path; done; find /usr | head -n 1');
    expect(output).toMatch(/^\/etc\n\/usr\n\/usr\n/);
  });

  it('removes its folder after a timeout', async () => {
    const { outcome, output } = await read('echo $BASH_ENV; sleep 600', 5_000);
    expect(outcome.timedOut).toBe(true);
    expect(output).toContain('medic-read.');
    expect(existsSync(dirname(output.split('\n')[0] ?? ''))).toBe(false);
  });

  it('cannot write a file if the host says that it enforces reads', () =>
    withHome(async (home) => {
      const file = join(home, 'file');
      await host.run({ command: `echo before > ${file}`, timeoutMs: 30_000 });
      await read(`echo after > ${file}`);
      const isEnforced = await isReadEnforced(host, 30_000);
      expect(readFileSync(file, 'utf8')).toMatch(isEnforced ? /^before\n$/ : /^(before|after)\n$/);
      expect(isEnforced).not.toBeNull();
    }));
});

it('restricts a read in the same way if setpriv is older than the kernel', () =>
  withHome(async (home) => {
    const oldSetpriv = '#!/bin/sh\ncase "$*" in *=-all*) exit 127 ;; esac\nPATH=/usr/bin:/bin exec setpriv "$@"\n';
    writeFileSync(join(home, 'setpriv'), oldSetpriv, { mode: 0o755 });
    const old = createLocalHost({ name: 'old', path: `${home}:/usr/bin:/bin` });
    const command = "echo $MEDIC_READ_ENFORCED; grep -E '^(Uid|Cap|NoNewPrivs)' /proc/self/status";
    const request = { command, timeoutMs: 30_000, maxBytes: 4_096 };
    const { output } = await runRead(local, request);
    expect(output).toContain('CapBnd');
    expect((await runRead(old, request)).output).toBe(output);
  }));
