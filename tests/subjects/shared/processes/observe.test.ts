import { describe, expect, it } from '@jest/globals';
import { type CommandOutcome, EMPTY_OUTCOME, type Host } from '../../../../src/host/host.js';
import { observeProcesses } from '../../../../subjects/shared/processes/observe.js';
import { createServicesManager } from '../../../../subjects/tikv/processes.js';

const SERVICES = ['kv-1', 'kv-2'].map((host) => ({ node: `${host}:20160`, host, name: 'tikv-20160', sudo: false }));
const RUNNING_OUTPUT = [
  '  149 Ss',
  'MainPID=149',
  'ExecMainStartTimestamp=Thu 2026-12-24 02:37:51 UTC',
  'Id=tikv-20160.service',
  'LoadState=loaded',
  'ActiveState=active',
].join('\n');

interface MockOutcome extends Partial<CommandOutcome> {
  readonly output?: string;
}

async function observeMockHosts(answers: Readonly<Record<string, MockOutcome>>) {
  const receivedCommands: string[] = [];
  const hostThat = (name: string, { output = '', ...outcome }: MockOutcome): Host => ({
    name,
    run: async ({ sink }) => {
      receivedCommands.push(name);
      sink?.(Buffer.from(output));
      return { ...EMPTY_OUTCOME, exitCode: 0, ...outcome };
    },
  });
  const getStatus = await observeProcesses({
    manager: createServicesManager(() => SERVICES),
    hosts: new Map(Object.entries(answers).map(([name, printed]) => [name, hostThat(name, printed)])),
    otherwise: 'nobody can be asked',
    clock: () => 0,
    timeoutMs: 1_000,
  });
  return { asked: receivedCommands, statusOf: getStatus };
}

describe('a process status query across all hosts', () => {
  it('queries each host once and gives a reason for each unknown status', async () => {
    const failure = 'ssh: connection refused';
    const { asked, statusOf } = await observeMockHosts({
      'kv-1': { output: RUNNING_OUTPUT },
      'kv-2': { exitCode: null, failure },
    });
    expect(asked).toEqual(['kv-1', 'kv-2']);
    expect(statusOf('kv-1:20160')).toMatchObject({
      known: true,
      value: { state: 'running', pid: 149 },
      source: 'kv-1',
    });
    expect(statusOf('kv-2:20160')).toMatchObject({ known: false, reason: failure });
    expect(statusOf('kv-3:20160')).toMatchObject({
      known: false,
      reason: 'not available: nobody can be asked',
      unavailable: true,
    });
  });

  it('accepts output from systemd 231 and 232, which exit with an error because they have no restart counter', async () => {
    const { statusOf } = await observeMockHosts({
      'kv-1': { output: RUNNING_OUTPUT, exitCode: 1 },
      'kv-2': { exitCode: 1, output: 'denied' },
    });
    expect(statusOf('kv-1:20160')).toMatchObject({ known: true });
    expect(statusOf('kv-2:20160')).toMatchObject({
      known: false,
      reason: 'the status command exited with code 1: denied',
    });
  });
});
