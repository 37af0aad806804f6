import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { openLab } from '../../../chaos/tikv/lab/open.js';
import { createLocalHost } from '../../../src/host/local.js';
import { openComparedNodes } from '../../support/compared-nodes.js';
import { withLab } from '../../support/lab.js';
import { createIsolatedPodman, describeContainers } from '../../support/podman.js';
import { until } from '../../support/until.js';

describe('a node of the local lab', () => {
  const test = withLab({ pds: 1, stores: 3, healthyWithinMs: 90_000 });

  it('differs only by a bad option, which its log names, and nothing outside the lab is read', async () => {
    const { subject, observer, hosts } = openLab(test.dir, { profile: 'fast', now: Date.now });
    const described = subject.describeNodes?.(await observer.observe('vitals')) ?? [];
    const nodes = openComparedNodes({ dir: join(test.dir, 'state'), hosts, nodes: described, http: observer.http });
    const fact = { kind: 'file', name: join(test.dir, 'conf', 'tikv-1.json') } as const;
    try {
      await nodes.takeSnapshots();
      test.lab.configure('tikv-1', ['--no-such-option']);
      await test.lab.stop('tikv-1');
      await test.lab.start('tikv-1');
      const hasExited = async () => (await test.lab.ps()).some(({ state }) => state === 'exited') || undefined;
      await until('tikv-1 exits', hasExited, { deadlineMs: 30_000 });

      const { differences, errors, process, dependencies } = await nodes.compare('tikv-1', { isUp: false });

      expect(process).toBe('failing');
      expect(differences).toMatchObject([{ ...fact, hunks: [{ revert: { new: '[]' } }] }]);
      expect(errors).toContainEqual(
        expect.objectContaining({ text: expect.stringContaining('--no-such-option'), isFatal: true }),
      );
      expect([...dependencies.startFiles, ...dependencies.paths].filter((path) => !path.startsWith(test.dir))).toEqual(
        [],
      );
      expect([
        await nodes.checkFact('tikv-1', fact),
        await nodes.checkFact('tikv-2', fact, { isPeerCheck: true }),
      ]).toEqual(['differs', 'same']);
      expect(await nodes.checkFact('tikv-1', { kind: 'sysctl', name: 'vm.swappiness' })).toBeNull();
    } finally {
      await Promise.all([nodes.close(), observer.close()]);
    }
  }, 120_000);
});

describeContainers('a container', () => {
  it('differs by a mounted file, with its log and exit status', async () => {
    const root = mkdtempSync(join(tmpdir(), 'medic-container-'));
    const engine = createIsolatedPodman(root);
    const script = join(root, 'conf', 'run.sh');
    const nodes = openComparedNodes({
      dir: join(root, 'state'),
      hosts: new Map([['here', createLocalHost({ name: 'here', path: engine.path })]]),
      nodes: [
        {
          ...{ name: 'web', role: 'web', host: 'here', sudo: false, isUp: true, addresses: [] },
          runner: { kind: 'container', name: 'web', engine: 'podman' },
        },
      ],
    });
    try {
      mkdirSync(join(root, 'conf'));
      writeFileSync(script, 'true\n');
      engine.run('web', [`${script}:/run.sh:ro`], ['sh', '-c', '. /run.sh; exec sleep 600']);
      await nodes.takeSnapshots();
      appendFileSync(script, 'echo "cannot load the module" >&2; exit 3\n');
      engine.podman('restart', '--time', '0', 'web');
      engine.podman('wait', 'web');

      const { differences, errors, process } = await nodes.compare('web', { isUp: false });

      expect(process).toBe('failing');
      expect(differences.filter(({ kind }) => kind === 'file' || kind === 'unit')).toMatchObject([{ name: script }]);
      expect(errors).toEqual([
        { source: 'container log', text: 'cannot load the module', isFatal: true, at: expect.any(String) },
        { source: 'exit status', text: 'exited with status 3', isFatal: true },
      ]);
    } finally {
      await nodes.close();
      await engine.close();
      rmSync(root, { recursive: true, force: true });
    }
  }, 120_000);
});
