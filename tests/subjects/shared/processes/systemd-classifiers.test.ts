import { describe, expect, it } from '@jest/globals';
import { classify } from '../../../../src/policy/classify.js';
import type { Service } from '../../../../subjects/shared/processes/manager.js';
import { createServicesManager } from '../../../../subjects/tikv/processes.js';
import { createFleetTikv } from '../../../../subjects/tikv/subject.js';
import { EMPTY_SELF_SCOPE } from '../../../support/empty-self-scope.js';

const unit = (node: string, host: string, sudo = false): Service => ({ node, host, name: 'tikv-20160', sudo });
const UNITS: Service[] = [
  unit('kv-1:20160', 'kv-1'),
  unit('kv-2:20160', 'kv-2', true),
  { ...unit('kv-4:20160', 'kv-4'), systemd: 'user' },
];
const SYSTEMD = createServicesManager(() => UNITS);
const { commandClassifiers, httpClassifiers, exampleHostCommands } = createFleetTikv({
  name: 'prod',
  hosts: ['kv-1', 'kv-2', 'kv-4'],
  units: () => UNITS,
});

const classifyShellCommand = (command: string, host = 'kv-1') =>
  classify(
    { kind: 'shell', host, command },
    { commandClassifiers, httpClassifiers, self: EMPTY_SELF_SCOPE, endpoints: {} },
  ).worst;

describe('the classification of systemctl commands', () => {
  it.each(UNITS)('identifies the affected node by host and unit: $host', (one) => {
    const started = { kind: 'mutate', influence: { touches: [one.node], takesAway: [] }, restorative: true };
    const { start, resume, stop } = SYSTEMD.commands(one.node)!;
    expect(classifyShellCommand(start.command, one.host)).toMatchObject(started);
    expect(classifyShellCommand(resume.command, one.host)).toMatchObject(started);
    for (const command of [stop.command, `${stop.command}.service`])
      expect(classifyShellCommand(command, one.host)).toMatchObject({
        influence: { touches: [one.node], takesAway: [one.node] },
        restorative: false,
      });
  });

  it.each(UNITS)('treats the queries of the rules as read-only: $host', (one) => {
    const logged = createServicesManager(() => [{ ...one, logFile: '/tidb-deploy/tikv-20160/log/tikv.log' }]).commands(
      one.node,
    )!;
    const { status, log } = SYSTEMD.commands(one.node)!;
    for (const { command } of [status, log, logged.log, ...SYSTEMD.listStatusQueries()])
      expect(classifyShellCommand(command, one.host)).toEqual({ kind: 'read' });
  });

  it('treats the commands suggested to the model as read-only, and suggests no lab commands', () => {
    const exampleCommands = exampleHostCommands?.() ?? [];
    expect(exampleCommands.map((exampleCommand) => exampleCommand.split(' ').slice(0, 3).join(' '))).toEqual([
      'systemctl show UNIT',
      'journalctl -q -n',
      'systemctl --user show',
      'journalctl --user -q',
    ]);
    for (const exampleCommand of exampleCommands)
      expect(classifyShellCommand(exampleCommand.replace('UNIT', 'tikv-20160'))).toEqual({ kind: 'read' });
  });

  it.each([
    ['systemctl start tikv-20160', 'kv-3'],
    ['systemctl --user start tikv-20160', 'kv-1'],
    ['systemctl start tikv-20160', 'kv-4'],
    ['sudo -n systemctl --user start tikv-20160', 'kv-4'],
    ['systemctl start sshd', 'kv-1'],
    ['systemctl start tikv-20160 sshd', 'kv-1'],
    ['systemctl start sshd tikv-20160', 'kv-1'],
    ['systemctl disable tikv-20160', 'kv-1'],
    ['sudo -n systemctl start sshd', 'kv-1'],
    ['sudo -u tidb systemctl start tikv-20160', 'kv-1'],
    ['ssh kv-2 systemctl start tikv-20160', 'kv-1'],
    ['systemctl start "tikv-$PORT"', 'kv-1'],
  ])('treats any other command as having unknown impact: %s on %s', (command, host) => {
    expect(classifyShellCommand(command, host)).toMatchObject({ kind: 'mutate', influence: { unknown: true } });
  });
});
