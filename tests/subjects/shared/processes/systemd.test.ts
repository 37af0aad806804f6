import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { packageRoot } from '../../../../src/util/package-root.js';
import type { Service } from '../../../../subjects/shared/processes/manager.js';
import { createServicesManager } from '../../../../subjects/tikv/processes.js';

/** Reads output captured on real hosts. The note beside the fixtures describes what was done to each unit. */
const readHostFixture = (file: string): string =>
  readFileSync(join(packageRoot(), 'tests', 'fixtures', 'systemd', file), 'utf8');

const service = (name: string, more: Partial<Service> = {}): Service => ({
  node: name,
  host: 'kv-1',
  name,
  sudo: false,
  ...more,
});

const createStatusParser = (name: string) => {
  const manager = createServicesManager(() => [service(name)]);
  return (output: string) => {
    const answer = manager.parseOutput(manager.commands(name)!.status, output);
    return answer?.kind === 'status' ? (answer.status.value ?? answer.status.why) : answer;
  };
};

const NEVER_RAN_MESSAGE = 'the unit is inactive, and systemd has no record of its main process';

describe('a systemd unit', () => {
  it.each([
    ['runs', { state: 'running', stoppedByRequest: false, pid: expect.any(Number), starts: 1, finishedAt: null }],
    ['frozen', { state: 'paused', stoppedByRequest: false, pid: expect.any(Number) }],
    ['killed', { state: 'exited', stoppedByRequest: false, pid: null, exitCode: 137, signal: 'SIGKILL', starts: 1 }],
    ['failed', { state: 'exited', stoppedByRequest: false, exitCode: 3, signal: null }],
    ['stopped', { state: 'exited', stoppedByRequest: true }],
    ['stubborn', { state: 'exited', stoppedByRequest: true, signal: 'SIGKILL' }],
    ['looping', { state: 'exited', stoppedByRequest: false, exitCode: 1, starts: 6 }],
    ['disabled', NEVER_RAN_MESSAGE],
    ['never', NEVER_RAN_MESSAGE],
    ['absent', "the load state of the node's systemd unit is not-found"],
    ['other', 'systemctl returned no status for other'],
  ])('%s', (name, seen) => {
    const found = createStatusParser(name)(readHostFixture('units.txt'));
    if (typeof seen === 'string') expect(found).toBe(seen);
    else expect(found).toMatchObject(seen);
  });

  it('reports when its process started and ended, in UTC', () => {
    expect(createStatusParser('killed')(readHostFixture('units.txt'))).toMatchObject({
      startedAt: '2026-12-17T14:55:48.000Z',
      finishedAt: '2026-12-17T14:55:49.000Z',
    });
  });

  it('can be read from systemd 219, which has no restart counter and omits empty timestamps', () => {
    const old = (output: string) => output.replace(/^(NRestarts=.*|\w+Timestamp=)\n/gm, '');
    expect(createStatusParser('runs')(old(readHostFixture('units.txt')))).toMatchObject({
      state: 'running',
      starts: null,
      finishedAt: null,
    });
    expect(createStatusParser('never')(old(readHostFixture('units.txt')))).toBe(NEVER_RAN_MESSAGE);
  });
});

describe('units created by TiUP', () => {
  const SERVICES = [20160, 20161, 20162, 20163, 20164].map((port) => service(`tikv-${port}`));
  const manager = createServicesManager(() => SERVICES);
  const [question] = manager.listStatusQueries();
  const answer = manager.parseOutput(question!, readHostFixture('tiup.txt'));
  const parsedStatuses = answer?.kind === 'statuses' ? answer.statuses : new Map();

  it.each([
    ['tikv-20160', { state: 'running', starts: 1 }],
    ['tikv-20161', { state: 'exited', signal: 'SIGKILL', stoppedByRequest: false, startsAgain: true, starts: 2 }],
    ['tikv-20162', { state: 'exited', exitCode: 1, stoppedByRequest: false, startsAgain: true, starts: 12 }],
    ['tikv-20163', { state: 'paused' }],
    ['tikv-20164', { state: 'exited', stoppedByRequest: true }],
  ])('restart automatically unless an operator stopped them: %s', (name, seen) => {
    expect(parsedStatuses.get(name).value).toMatchObject(seen);
    expect('startsAgain' in parsedStatuses.get(name).value).toBe('startsAgain' in seen);
  });

  it('include the TiFlash process in the status query where there is one, to detect a frozen TiFlash', () => {
    const status = (name: string) => createServicesManager(() => [service(name)]).commands(name)?.status.command;
    expect(status('tiflash-9000')).toMatch(/^ps -o pid=,stat= -C tikv-server,pd-server,tiflash,TiFlashMain; /);
    expect(status('tikv-20160')).toMatch(/^ps -o pid=,stat= -C tikv-server,pd-server; /);
  });

  it('write their logs to their deployment directory', () => {
    const { logFile } = parsedStatuses.get('tikv-20160').value;
    expect(logFile).toBe('/tidb-deploy/tikv-20160/log/tikv.log');
    const { log } = createServicesManager(() => [service('tikv-20160', { logFile })]).commands('tikv-20160')!;
    expect(log.command).toBe(`tail -n 20 ${logFile}; journalctl -q -n 20 --no-pager -u tikv-20160`);
    expect(manager.parseOutput(log, 'one\n\ntwo\n')).toMatchObject({
      kind: 'log',
      end: { lines: ['one', 'two'], restarts: 0 },
    });
  });

  it.each([
    ['/opt/tikv/bin/tikv-server --log-file=/var/log/tikv/tikv.log --pd 10.0.1.4:2379', '/var/log/tikv/tikv.log'],
    ['/opt/tikv/bin/tikv-server --log-file "log/tikv.log"', '/srv/tikv/log/tikv.log'],
    ['/srv/deploy/scripts/run_pd.sh', '/srv/deploy/log/pd.log'],
    ['/srv/deploy/scripts/run_tiflash.sh', '/srv/deploy/log/tiflash.log'],
    ['/opt/tikv/bin/tikv-server --config /etc/tikv.toml', undefined],
    ['/opt/tikv/bin/tikv-server --log-file=/var/log/$(reboot)', undefined],
    ['/opt/tikv/bin/tikv-server --log-file=/var/log/../../root/.ssh/id_rsa', undefined],
  ])('take the log file from their command line if it is a plain path: %s', (command, logFile) => {
    const shown = readHostFixture('tiup.txt')
      .replace(/argv\[\]=\S+ -c \S+/, () => `argv[]=${command}`)
      .replace('WorkingDirectory=', 'WorkingDirectory=/srv/tikv');
    const again = manager.parseOutput(question!, shown);
    const { value } = again.statuses.get('tikv-20160');
    expect([value.state, value.logFile]).toEqual(['running', logFile]);
  });
});
