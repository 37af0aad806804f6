import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { packageRoot } from '../../../src/util/package-root.js';
import type { TicketStatus } from '../../../workflows/contract.js';
import { type DockerEngine, startDockerEngine } from '../../support/docker/engine.js';
import { MEDIC_IMAGE, type MedicImage } from '../../support/images/medic.js';
import { describeComposeImages } from '../../support/images/substitutes.js';
import { until } from '../../support/until.js';

/** A medic.yaml with an unreachable Redis endpoint, so that a ticket opens as soon as monitoring starts. */
const CONFIG = `version: 1
subjects:
  - { name: cache, type: redis, environment: test, autonomy: observe, redis: { endpoints: ["redis://store:6379"] } }
`;

/** Tests Medic's image and the Compose files on a real Docker engine. */
export function describeImage(image: MedicImage): void {
  describe("Medic's image on Docker", () => {
    let engine: DockerEngine;
    beforeAll(async () => {
      engine = await startDockerEngine();
      await image.addTo(engine);
    }, 900_000);
    afterAll(() => engine?.stop(), 120_000);

    it('runs as a non-root user, with a read-only root file system and no capabilities', async () => {
      const run = ['run', '--init', '--rm', '--read-only', '--tmpfs=/tmp', '--cap-drop=ALL', '--network=none'];
      expect(await engine.docker(...run, '--entrypoint=id', MEDIC_IMAGE, '-u')).toBe('1000');
      expect(await engine.docker(...run, MEDIC_IMAGE, 'doctor', '--all')).toMatch(/^temporal cli\tok/m);
    }, 360_000);

    it('starts the Compose files, whose three workers share one ticket and its evidence', async () => {
      for (const substitute of await describeComposeImages()) await engine.loadImage(substitute);
      const config = join(engine.host.folder, 'medic.yaml');
      writeFileSync(config, CONFIG);
      const files = ['--file=deploy/temporal/compose.yaml', '--file=deploy/workers/compose.yaml'];
      const env = { POSTGRES_PASSWORD: 'a-password', MEDIC_STORE_KEY: 'a-key', MEDIC_CONFIG: config };
      const compose = async (...args: string[]) =>
        (
          await engine.host.run('docker', ['compose', ...files, ...args], {
            cwd: packageRoot(),
            env,
            timeoutMs: 300_000,
          })
        ).stdout;
      const medic = (worker: number, ...args: string[]) =>
        compose('exec', '-T', `--index=${worker}`, 'worker', 'medic', ...args);

      await compose('up', '--detach', '--pull=never');
      let logs = '';
      const waitForLogs = (pattern: RegExp, count: number) => {
        const isLogged = async () => {
          logs = await compose('logs', 'worker');
          return (logs.match(pattern) ?? []).length >= count || undefined;
        };
        return until(`the workers to log ${pattern}`, isLogged, {
          deadlineMs: 180_000,
          everyMs: 1000,
          seen: () => logs,
        });
      };
      await waitForLogs(/\bup +temporal server:7233/g, 3);
      // Reading the logs is much cheaper than starting the CLI.
      await waitForLogs(/cache\/\d+ escalated/g, 1);
      const findEscalated = async () => {
        const tickets: TicketStatus[] = JSON.parse(await medic(1, 'tickets', '--json')).value;
        return tickets.find(({ phase }) => phase === 'escalated');
      };
      const { ticket } = await until('a ticket', findEscalated, { deadlineMs: 180_000, everyMs: 3000 });
      expect(await medic(3, 'evidence', ticket, 'e1')).toContain('6379');
      await compose('exec', '-T', 'worker', 'touch', '/etc/medic/knowledge/runbook.md');

      const ids = (await compose('ps', '--quiet', 'worker')).split('\n');
      const format = '--format={{.HostConfig.ReadonlyRootfs}} {{.RestartCount}}';
      expect((await engine.docker('inspect', format, ...ids)).split('\n')).toEqual(['true 0', 'true 0', 'true 0']);
    }, 600_000);
  });
}
