import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import type { HostSettings } from '../../../src/subject/settings.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { withLab } from '../../support/lab.js';
import { createIsolatedPodman, describeContainers, type IsolatedPodman } from '../../support/podman.js';
import { startStoreLikeTicket } from '../../support/start-by-ticket.js';
import { until } from '../../support/until.js';

describeContainers('a store in a container', () => {
  const home = mkdtempSync(join(tmpdir(), 'medic-container-'));
  let own: IsolatedPodman | undefined;
  // Runs before the lab's cleanup, because the container has the lab's files mounted.
  afterAll(async () => {
    await own?.close();
    rmSync(home, { recursive: true, force: true });
  }, 60_000);
  const test = withLab({ healthyWithinMs: 90_000 });

  it("is started by its ticket's action after being killed, and serves again", async () => {
    own = createIsolatedPodman(home);
    const { argv, address, statusAddress } = await test.lab.inspect('tikv-3');
    await test.lab.stop('tikv-3');
    const port = address.split(':')[1] ?? '';
    const name = `tikv-${port}`;
    const [program = '', ...options] = argv;
    const volumeMounts = [
      `${program}:/tikv-server:ro`,
      `${packageRoot()}:${packageRoot()}:ro`,
      `${test.dir}:${test.dir}`,
    ];
    own.run(name, volumeMounts, ['/tikv-server', ...options]);
    const serves = () =>
      until(
        'the store answers',
        () =>
          fetch(`http://${statusAddress}/status`).then(
            ({ ok }) => ok || undefined,
            () => undefined,
          ),
        {
          deadlineMs: 60_000,
        },
      );
    await serves();
    own.podman('kill', '--signal', 'KILL', name);
    const host: HostSettings = {
      name: 'kv-1',
      address: '127.0.0.1',
      transport: 'local',
      sudo: false,
      services: [name],
      containers: 'podman',
    };
    const command = await startStoreLikeTicket({ topology: test.lab.topology(), host, path: own.path, home, port });
    expect(command).toBe(`podman start ${name}`);
    await serves();
  }, 240_000);
});
