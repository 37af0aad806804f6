import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { execa } from 'execa';
import { EXIT } from '../../app/cli/exit-codes.js';
import { packageRoot } from '../../src/util/package-root.js';
import type { TicketStatus } from '../../workflows/contract.js';
import { runCli } from '../app/cli/command-runner.js';
import { createWorkDir, spawnMedic } from '../compatibility/cli.js';
import { buildTutorial } from '../support/tutorial.js';
import { until } from '../support/until.js';

const WAIT = { deadlineMs: 90_000, everyMs: 500 };

/** `medic up` monitors a configured service at production intervals, so this gives the tutorial's type the short ones. */
function shortenIntervals(folder: string): void {
  const configFile = join(folder, 'medic.yaml');
  const config = readFileSync(configFile, 'utf8');
  const [module = ''] = /\.\/\S*type\.js/.exec(config) ?? [];
  writeFileSync(
    join(folder, 'fast.js'),
    `import type from '${module}';\nexport default { ...type, watch: { ...type.watch, real: type.watch.fast } };\n`,
  );
  writeFileSync(configFile, config.replace(module, './fast.js'));
}

async function listTickets(folder: string): Promise<TicketStatus[]> {
  const { code, out } = await runCli('tickets', '--all', '--json', '--home', join(folder, 'home'));
  return code === EXIT.ok ? JSON.parse(out.join('\n')).value : [];
}

/** Builds the tutorial's package outside the checkout, and starts Medic on it. */
async function startTutorial() {
  const folder = createWorkDir();
  const env = { PATH: `${folder}:${process.env.PATH}` };
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(packageRoot(), join(folder, 'node_modules/medic'));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  expect(await buildTutorial(folder)).toEqual({ stdout: '', exitCode: 0 });
  shortenIntervals(folder);
  const up = spawnMedic(folder, ['up', '--reasoner', 'rules'], env);
  await until('medic up to start', () => existsSync(join(folder, 'home/instance.json')), WAIT);
  return {
    folder,
    medic: (args: string[], more = {}) => spawnMedic(folder, args, { ...env, ...more }),
    relayctl: async (...args: string[]) => (await execa(join(folder, 'relayctl'), args)).stdout,
    waitForPhase: (phase: string) =>
      until(
        `a ticket to be ${phase}`,
        async () => (await listTickets(folder)).find((row) => row.phase === phase),
        WAIT,
      ),
    async stop() {
      up.kill('SIGINT');
      await up;
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

describe("the tutorial's module, outside the checkout", () => {
  let tutorial: Awaited<ReturnType<typeof startTutorial>>;
  beforeAll(async () => {
    tutorial = await startTutorial();
    await tutorial.relayctl('pause');
    await tutorial.waitForPhase('resolved');
  }, 300_000);
  afterAll(() => tutorial?.stop());

  it('resumes a relay that was left paused', async () => {
    const { stdout } = await tutorial.medic(['timeline', 'mail/1']);
    expect(stdout).toContain('relayctl resume');
  });

  it('replays the ticket, and says what is missing without the medic.yaml that loads the module', async () => {
    expect(await tutorial.medic(['backtest', '--policy', 'policy.yaml'])).toMatchObject({ exitCode: EXIT.ok });
    expect(await tutorial.medic(['whatif', 'mail/1', '--at', '1'])).toMatchObject({ exitCode: EXIT.ok });
    const { stderr } = await tutorial.medic(['whatif', 'mail/1', '--at', '1'], { MEDIC_CONFIG: 'missing.yaml' });
    expect(stderr).toContain('MEDIC_CONFIG_MODULE');
  });

  it('is sampled by doctor', async () => {
    expect((await tutorial.medic(['doctor', '--all'])).stdout).toMatch(/^mail coverage\tok\t/m);
  });

  it("classifies commands with the module's classifier", async () => {
    const { stdout } = await tutorial.medic(['policy', 'explain', 'relayctl why']);
    expect(stdout).toMatch(/^read/);
  });

  it('escalates instead of resuming a relay that was paused with a stated reason', async () => {
    await tutorial.relayctl('pause', 'moving the disk');
    const { ticket } = await tutorial.waitForPhase('escalated');
    expect((await tutorial.medic(['show', ticket])).stdout).toContain('moving the disk');
    expect(await tutorial.relayctl('status')).toBe('paused');
  });
});
