import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import type { CommandOutcome } from '../../../src/host/host.js';
import { createLocalHost } from '../../../src/host/local.js';
import { createSshHost } from '../../../src/host/ssh.js';
import { until } from '../../support/until.js';
import { withHome } from '../evidence/home.js';

/** Sets `$WAY` to `shell` for the connection's own bash. */
const SSH = `#!/bin/bash
export WAY=session USER=medic SSH_CONNECTION='192.0.2.1 40000 192.0.2.2 22' LANG=C.UTF-8
while [ "$1" != -- ]; do
  case $1 in -G) exit ;; ControlMaster=yes) WAY=shell; echo $$ > "$HOME/pid" ;; -S) : > "$2" ;; esac
  shift
done
shift 2; cd; exec "$@"
`;

type Poll = (command: string, timeoutMs?: number, signal?: AbortSignal) => Promise<CommandOutcome>;

const waitForShell = (poll: Poll) =>
  until('a poll to use the shell', async () => (await poll('echo $WAY')).head === 'shell\n' || undefined);

const withShell = (work: (poll: Poll) => Promise<void>) =>
  withHome(async (home) => {
    writeFileSync(join(home, 'ssh'), SSH, { mode: 0o755 });
    const sharingEnv = { HOME: home, PATH: `${home}:/usr/bin:/bin` };
    const from = createLocalHost({ name: 'here', path: sharingEnv.PATH, env: sharingEnv });
    const host = createSshHost({ name: 'web', address: 'web.test', from, sharingEnv });
    const poll: Poll = (command, timeoutMs = 30_000, signal) =>
      host.run({ command, timeoutMs, canShareConnection: true, isPeriodic: true }, signal);
    await waitForShell(poll);
    expect(host.listOwnLogins?.()).toMatchObject([{ user: 'medic', address: '192.0.2.1', port: '40000' }]);
    await work(poll).finally(() => process.kill(Number(readFileSync(join(home, 'pid'), 'utf8'))));
  });

it('runs periodic reads in one shell, which no command can change or end', () =>
  withShell(async (poll) => {
    expect(await poll("export WAY=x; cat; printf 'é€\\0'; exit 3")).toMatchObject({ exitCode: 3, head: 'é€\0' });
    expect(await poll('if (')).toMatchObject({ exitCode: 2 });
    expect(await poll('sleep 60', 100)).toMatchObject({ timedOut: true });
    expect(await poll(`head -c 1000000 /dev/zero # ${'x'.repeat(100_000)}`)).toMatchObject({ bytes: 1_000_000 });
    await waitForShell(poll);
  }));

it("does not wait for a read that hangs, or take its late output for another's", () =>
  withShell(async (poll) => {
    const cancelling = new AbortController();
    const hanging = poll('until [ -e go ]; do sleep 0.05; done; echo late', 30_000, cancelling.signal);
    cancelling.abort();
    expect(await hanging).toMatchObject({ canceled: true });
    expect(await poll('echo $WAY; touch go')).toMatchObject({ head: 'session\n' });
    await waitForShell(poll);
  }));

it("does not take a stall of Medic's own process for a read that hangs", () =>
  withShell(async (poll) => {
    const first = poll('true');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_000);
    expect(await poll('echo $WAY')).toMatchObject({ head: 'shell\n' });
    await first;
  }));

it('connects again after the connection is lost', () =>
  withShell(async (poll) => {
    await poll('kill $(cat pid)');
    expect(await poll('echo ok')).toMatchObject({ exitCode: 0, head: 'ok\n' });
    await waitForShell(poll);
  }));
