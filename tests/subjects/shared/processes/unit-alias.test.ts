import { describe, expect, it } from '@jest/globals';
import { getValueOrNull } from '../../../../src/domain/monitor/reading.js';
import { EMPTY_OUTCOME, type Host } from '../../../../src/host/host.js';
import { createHostManager } from '../../../../subjects/shared/processes/host-manager.js';
import { observeProcesses } from '../../../../subjects/shared/processes/observe.js';
import type { ProcessStatus } from '../../../../subjects/shared/processes/status.js';

const TIMES = { ExecMainStartTimestamp: 'Mon 2026-01-05 10:00:00 UTC', LoadState: 'loaded' };
const KILLED = { ActiveState: 'failed', ExecMainCode: 2, ExecMainStatus: 9 };
const OTHER = { Id: 'cron.service', Names: 'cron.service', ...TIMES, ActiveState: 'active', MainPID: 7 };

/** The node's unit is `sql`, an alias of `maria`. The host prints only the properties that a command asks for. */
function setUp(properties: object) {
  const unit = { Id: 'maria.service', Names: 'maria.service sql.service', ...TIMES, ...properties };
  const show = (command: string, ...units: readonly object[]) => {
    const asked = command.split(' -p ').at(-1)!.split(',');
    const print = (one: object) =>
      Object.entries(one).flatMap(([key, value]) => (asked.includes(key) ? `${key}=${value}` : []));
    return units.map((one) => print(one).join('\n')).join('\n\n');
  };
  let last: ProcessStatus | null = null;
  const manager = createHostManager(() => [{ node: 'n', host: 'h', name: 'sql', sudo: false }], [], {
    getLastStatus: () => last,
  });
  const host: Host = {
    name: 'h',
    async run({ command, sink }) {
      const process = command.includes('-e /maria.service') ? '412 Ss 0::/system.slice/maria.service\n' : '';
      sink?.(Buffer.from(command.includes('journalctl') ? process + show(command, unit) : show(command, OTHER, unit)));
      return { ...EMPTY_OUTCOME, exitCode: 0 };
    },
  };
  async function observe() {
    const query = { hosts: new Map([['h', host]]), otherwise: '', clock: () => 0, timeoutMs: 1_000, manager };
    last = getValueOrNull((await observeProcesses(query))('n'));
    return last;
  }
  return { manager, observe, answer: (command: string) => show(command, unit) };
}

describe('a unit that is declared by its alias', () => {
  it('is seen to be down in a poll that it shares with other units', async () => {
    expect(await setUp(KILLED).observe()).toMatchObject({ state: 'exited', signal: 'SIGKILL' });
  });

  it("is seen to be down by a ticket's own query", () => {
    const { manager, answer } = setUp(KILLED);
    const { status } = manager.commands('n')!;
    expect(manager.parseOutput(status, answer(status.command))).toMatchObject({
      status: { value: { state: 'exited' } },
    });
  });

  it('has its journal read by its real name, and is started by the declared one', async () => {
    const { manager, observe } = setUp(KILLED);
    await observe();
    const { log, start } = manager.commands('n')!;
    expect([log.command.split(' ').at(-1), start.command]).toEqual(['maria', 'systemctl start sql']);
    expect(manager.parseOutput(log, 'killed\n')).toMatchObject({ kind: 'log' });
  });

  it('is not called gone if it has no main process, but one in its control group', async () => {
    const { observe } = setUp({ ActiveState: 'active', SubState: 'exited', Type: 'forking', MainPID: 0 });
    const running = { state: 'running', pid: 412 };
    expect([await observe(), await observe()]).toMatchObject([running, running]);
  });

  it('is not among the other units that stopped with it', () => {
    const { manager, answer } = setUp({
      ActiveState: 'inactive',
      ExecMainExitTimestamp: 'Mon 2026-01-05 11:00:00 UTC',
    });
    const { command, parse } = manager.getStopsQuery!('n')!;
    expect(parse(answer(command))).toEqual([]);
  });
});
