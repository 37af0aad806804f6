import { expect, it } from '@jest/globals';
import { createLocalHost } from '../../../src/host/local.js';
import { createSupervisedHost } from '../../../src/host/supervised.js';
import { describeIsolated } from '../../support/isolated-host/describe.js';

const LAST_PID = '/proc/sys/kernel/ns_last_pid';
const START_300 = 'for _ in {1..300}; do sleep 100 & done';

/** Runs a command in a new PID namespace, where it may choose the next PID. `setUp` runs before the supervisor. */
function run(command: string, setUp = '') {
  const host = createSupervisedHost({
    name: 'own-pids',
    from: createLocalHost({ name: 'here', path: '/usr/bin:/bin' }),
    enter: 'unshare --pid --fork --mount-proc --kill-child bash --noprofile --norc',
    preamble: `echo 10000 > ${LAST_PID}; ${setUp}`,
    explain: (message) => message,
  });
  return host.run({ command, timeoutMs: 60_000 });
}

describeIsolated('the limit on the processes of a command', () => {
  it.each([
    ['while PIDs rise', '', ''],
    ['after PIDs have wrapped around', `echo 500 > ${LAST_PID}`, ''],
    ['if the kernel does not tell its newest PID', '', `mount --bind /dev/null ${LAST_PID}`],
  ])('holds %s', async (_, before, setUp) => {
    expect(await run(`${before}\n${START_300}; wait`, setUp)).toMatchObject({ exceeded: 'processes' });
  });

  it('does not count the other processes of the host', async () => {
    expect(await run(`echo 500 > ${LAST_PID}; sleep 1`, START_300)).toMatchObject({ exitCode: 0, exceeded: null });
  });
});
