import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { openHosts } from '../../../app/config/hosts.js';
import { buildLayout } from '../../../subjects/service/layout.js';
import { createServiceObserver } from '../../../subjects/service/observe/observer.js';
import { SERVICE_ONBOARDING } from '../../../subjects/service/onboarding.js';
import { withHome } from '../../src/evidence/home.js';
import { parseService } from './states.js';

const UNIT = 'Id=db.service\nLoadState=loaded\nExecMainStartTimestamp=Thu 2026-01-01 10:00:00 UTC\n';
const RUNNING = `${UNIT}ActiveState=active\nMainPID=99999999\n`;
const KILLED = `${UNIT}ActiveState=failed\nMainPID=0\nExecMainCode=2\nExecMainStatus=9\n`;

/** Sets up monitoring of a local service. A mock `systemctl` prints the file `status` and counts its calls. */
function setUp(folder: string, ...lines: readonly string[]) {
  const settings = parseService('hosts: [{ name: db-1, address: 127.0.0.1, transport: local }]', 'unit: db', ...lines);
  writeFileSync(join(folder, 'systemctl'), `#!/bin/sh\nprintf x >> ${folder}/calls\ncat ${folder}/status\n`, {
    mode: 0o755,
  });
  const hosts = openHosts(settings.hosts, { PATH: `${folder}:/usr/bin:/bin` });
  const clock = { nowMs: 1_000_000 };
  return {
    settings,
    hosts,
    clock,
    observer: createServiceObserver(buildLayout(settings), { hosts, profile: 'real', now: () => clock.nowMs }),
    setStatus: (text: string) => writeFileSync(join(folder, 'status'), text),
    countCalls: () => readFileSync(join(folder, 'calls'), 'utf8').length,
  };
}

describe("a service's host", () => {
  it('is polled every third sample while the node is healthy, and in every sample once it is not', () =>
    withHome(async (folder) => {
      const { observer, clock, setStatus, countCalls } = setUp(folder);
      const calls: number[] = [];
      for (const status of [RUNNING, RUNNING, KILLED, KILLED, KILLED]) {
        setStatus(status);
        await observer.observe('vitals');
        calls.push(countCalls());
        clock.nowMs += 5_000;
      }
      expect(calls).toEqual([1, 1, 1, 2, 3]);
    }));

  it("reports a dead node's missing, empty and unreadable data directories", () =>
    withHome(async (folder) => {
      const [full, empty, missing] = [join(folder, 'full'), join(folder, "it's empty"), join(folder, 'missing')];
      mkdirSync(join(full, 'wal'), { recursive: true });
      mkdirSync(empty);
      const unlisted = join(folder, 'x'.repeat(300));
      const { observer, setStatus } = setUp(folder, `dataDirs: ${JSON.stringify([full, empty, missing, unlisted])}`);
      setStatus(KILLED);
      expect((await observer.observe('placement')).nodes[0]).toMatchObject({
        emptyDataDirs: [empty, missing],
        unlistedDataDirs: [unlisted],
      });
    }));

  it('gets advice from doctor for each declared path that does not exist', () =>
    withHome(async (folder) => {
      const { settings, hosts } = setUp(
        folder,
        `logFiles: [${folder}/db.log]`,
        `dataDirs: [${folder}, ${folder}/data]`,
      );
      expect(await SERVICE_ONBOARDING.examineHosts?.(settings, hosts)).toMatchObject([
        {
          state: 'fix',
          seen: expect.stringMatching(/db\.log is missing[^;]*; the data directory \S+\/data does not exist$/),
        },
      ]);
    }));
});
