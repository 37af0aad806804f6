import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { getValueOrNull } from '../../../../src/domain/monitor/reading.js';
import { EMPTY_OUTCOME, type Host } from '../../../../src/host/host.js';
import { classify } from '../../../../src/policy/classify.js';
import { packageRoot } from '../../../../src/util/package-root.js';
import { withPortEvidence } from '../../../../subjects/service/observe/observer.js';
import { getProcessCondition } from '../../../../subjects/shared/processes/condition.js';
import { createHostManager } from '../../../../subjects/shared/processes/host-manager.js';
import { observeProcesses } from '../../../../subjects/shared/processes/observe.js';
import { parseSystemdAccess } from '../../../../subjects/shared/processes/observe-access/systemd.js';
import type { ProcessStatus } from '../../../../subjects/shared/processes/status.js';
import { createSystemdRunner } from '../../../../subjects/shared/processes/systemd.js';
import { RULES } from '../../../src/policy/rules.js';

const RECORDINGS = readFileSync(join(packageRoot(), 'tests/fixtures/systemd/kinds.txt'), 'utf8').split(/^# /m);

/** The host prints only what a command asks for. `editDetails` returns `null` for a host that stops answering. */
async function observe(title: string, editDetails = (output: string): string | null => output) {
  const recorded = RECORDINGS.find((one) => one.startsWith(`${title}\n`))!;
  const service = { node: 'n', host: 'h', name: title.split(':')[0]!, sudo: false };
  const createManager = (last: ProcessStatus | null) =>
    createHostManager(() => [service], [], { getLastStatus: () => last });
  const host: Host = {
    name: 'h',
    async run({ command, sink }) {
      const asked = ['', ...command.split(' -p ').at(-1)!.split(',')];
      const properties = recorded.split('\n').filter((line) => asked.includes(line.split('=')[0]!));
      const output = command.includes('journalctl') ? editDetails(recorded) : properties.join('\n');
      if (output === null) return { ...EMPTY_OUTCOME, exitCode: null, failure: 'connection lost' };
      sink?.(Buffer.from(output));
      return { ...EMPTY_OUTCOME, exitCode: 0 };
    },
  };
  const query = { hosts: new Map([['h', host]]), otherwise: '', clock: () => 0, timeoutMs: 1_000 };
  const status = getValueOrNull((await observeProcesses({ ...query, manager: createManager(null) }))('n'));
  return { status, recorded, manager: createManager(status) };
}

describe('a unit without a main process', () => {
  it.each(['relay', 'relay@-'])('has a status query that the policy lets a ticket run: %s', (name) => {
    const runner = createSystemdRunner([], { getLastStatus: () => ({ isDetailed: true }) });
    const { status } = runner.commands({ node: 'n', host: 'db-1', name, sudo: false });
    expect(status.command).toContain('show --all');
    const { parts } = classify(status, RULES);
    expect(parts.filter((part) => part.class.kind !== 'read')).toEqual([]);
  });

  it.each([
    ['relay@-: running', 'running', { pid: 447 }],
    ['relay@-: frozen', 'frozen', { pid: 447 }],
    ['relay@-: killed', 'dead', { hasNoStopRecord: true }],
    ['relay@-: stopped', 'stopped', {}],
    ['relay: running', 'running', { pid: 447 }],
    ['relay: instance killed', 'dead', { description: expect.stringContaining('relay@-') }],
    ['relay: started again', 'running', { pid: 609 }],
    ['relay: stopped', 'stopped', { finishedAt: '2027-01-03T15:30:04.000Z' }],
    ['rules: done', 'running', { pid: null }],
    ['tftpd-hpa: running', 'running', { pid: 43 }],
    ['tftpd-hpa: killed', 'dead', {}],
    ['tftpd-hpa: stopped', 'stopped', {}],
    ['spool: never run', 'running', { isIdle: true }],
    ['spool: killed', 'dead', { signal: 'SIGKILL' }],
    ['spool: stopped with its socket', 'stopped', {}],
    ['report: done', 'running', { isIdle: true }],
    ['report: timer stopped', 'dead', { description: expect.stringContaining('report.timer') }],
    ['report: failed', 'failed-to-start', { exitCode: 1 }],
    ['report.timer: waiting', 'running', {}],
    ['report.timer: stopped', 'stopped', {}],
    ['plain: terminated', 'dead', { hasNoStopRecord: true, signal: 'SIGTERM' }],
    ['plain: stopped', 'stopped', {}],
    ['loose: stopped', 'stopped', {}],
  ])('%s counts as %s, for the monitor and for a ticket', async (title, kind, expected) => {
    const { status, manager, recorded } = await observe(title);
    expect(status).toMatchObject(expected);
    expect(getProcessCondition(status!).kind).toBe(kind);
    expect(manager.parseOutput(manager.commands('n')!.status, recorded)).toMatchObject({ status: { value: status } });
  });

  it('is unknown if it never ran, or if the host does not give the details', async () => {
    expect((await observe('loose: never run')).status).toBeNull();
    expect((await observe('relay: instance killed', () => null)).status).toBeNull();
  });

  it("is running although the login user cannot see other users' processes", async () => {
    const { status } = await observe('tftpd-hpa: running', (output) => output.replace(/^ +\d+ .*\n/gm, ''));
    expect(status).toMatchObject({ state: 'running', pid: null });
  });

  it('is not said to be stopped by request if the journal cannot be read', async () => {
    const { status } = await observe('relay@-: stopped', (output) => output.replace(/.*systemd\[1\].*/, ''));
    expect(status).toMatchObject({ state: 'exited', stoppedByRequest: false, hasNoStopRecord: true });
  });

  it.each([
    ['tftpd-hpa: killed', 'systemctl restart tftpd-hpa'],
    ['relay@-: killed', 'systemctl start relay@-'],
  ])('%s is started with `%s`', async (title, command) => {
    expect((await observe(title)).manager.commands('n')?.start.command).toBe(command);
  });

  it('is unknown if one part of a wrapper was not read', async () => {
    const addPart = (output: string) => output.replace('ConsistsOf=', '$&relay-web.service ');
    expect((await observe('relay: running', addPart)).status).toBeNull();
  });

  it.each([
    ['Finished report', 'Stopped report'],
    ['ExecMainCode=1', 'ExecMainCode=2'],
  ])('is down although its timer waits, if %s is %s', async (usual, seen) => {
    expect((await observe('report: done', (output) => output.replace(usual, seen))).status?.state).toBe('exited');
  });

  it.each([
    ['tftpd-hpa: killed', 'open', 'running'],
    ['tftpd-hpa: killed', 'refused', 'exited'],
    ['relay@-: killed', 'open', 'exited'],
  ])('%s, with its port %s, is %s', async (title, kind, state) => {
    const process = { known: true, value: (await observe(title)).status };
    expect(withPortEvidence(process, { known: true, value: { kind } })).toMatchObject({ value: { state } });
  });

  it('needs no advice from doctor while something waits to start it', () => {
    const output = 'manager systemd\nunit spool ActiveState=inactive\njournal yes\n';
    const advise = (text: string) => parseSystemdAccess({ services: ['spool'], sudo: false }, text).advice;
    expect(advise(`${output}trigger spool spool.socket\n`)).toBeNull();
    expect(advise(output)).toContain('spool');
  });
});
