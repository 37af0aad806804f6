import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type CommandResult, findMissingKeys, parseOutput, runBatches } from './cli.js';
import { PROJECT_ROOT, RELEASES, readJsonFixture } from './fixtures.js';
import { describeStoredHome, listOfflineCommands, unpackStoredHome } from './stored-home.js';

const HOMES = RELEASES.map(describeStoredHome).map((stored, index) => ({
  stored,
  index,
  exportCommand: `export ${stored.exported.ticket} new.medic.gz`,
  importCommand: `import ${stored.exported.file} --home empty`,
}));
let workDirs: string[] = [];
let results: Record<string, CommandResult>[];

beforeAll(async () => {
  workDirs = await Promise.all(HOMES.map(({ stored }) => unpackStoredHome(stored)));
  results = await runBatches(
    HOMES.map(({ stored, index, exportCommand, importCommand }) => ({
      workDir: workDirs[index],
      now: stored.recordedAt,
      commands: [...listOfflineCommands(stored), exportCommand, importCommand],
    })),
  );
}, 300_000);
afterAll(() => {
  for (const workDir of workDirs) rmSync(workDir, { recursive: true, force: true });
});

describe.each(HOMES)(
  'a home that release $stored.release stored',
  ({ stored, index, exportCommand, importCommand }) => {
    const { release, exported, cause } = stored;
    const released = readJsonFixture<Record<string, string[]>>(release, 'stored-home-outputs.json');
    const getOutput = (command: string) => parseOutput(command, results[index][`${command} --json`]);
    const getValue = (command: string) => (getOutput(command).document as { value: unknown }).value;
    const readJson = (file: string) => JSON.parse(readFileSync(join(workDirs[index], file), 'utf8'));

    it.each(Object.entries(released))('keeps the released keys of `medic %s --json`', (command, keys) => {
      expect(findMissingKeys(keys, getOutput(command))).toEqual([]);
    });

    it.each(Object.entries(stored.exitCodes))('keeps the exit code of `medic %s`', (command, exitCode) => {
      expect(getOutput(command).exitCode).toBe(exitCode);
    });

    it('shows the archived ticket with its whole timeline', () => {
      expect(getValue('tickets --all')).toMatchObject(stored.archived);
      // Stored text says `./medic`, which the CLI replaces with the command that started it.
      const timeline = JSON.stringify(getValue('timeline tikv/1')).replaceAll(
        `${join(PROJECT_ROOT, 'medic')} `,
        './medic ',
      );
      expect(JSON.parse(timeline)).toMatchObject(readJson('home/tickets/tikv-1.json').trail);
    });

    it('scores the archived tickets', () => {
      const timing = { medianMs: expect.any(Number) };
      expect(getValue('trust')).toMatchObject({
        score: { total: { diagnosis: timing, recovery: timing }, unrated: expect.arrayContaining(['tikv/1']) },
      });
    });

    it('counts the recorded spending', () => {
      expect(getValue('budget')).toMatchObject({ total: stored.spending });
    });

    it('finds the post-mortem', () => {
      expect(getValue('knowledge search store')).toContainEqual(
        expect.objectContaining({ cause, outcome: 'resolved' }),
      );
    });

    it('exports the ticket with all of its evidence', () => {
      const readEvidence = (file: string) =>
        JSON.parse(gunzipSync(readFileSync(join(workDirs[index], file))).toString()).bodies;
      expect(results[index][exportCommand]).toMatchObject({ exitCode: 0 });
      expect(Object.keys(readEvidence('new.medic.gz'))).toHaveLength(exported.evidenceCount);
      expect(readEvidence('new.medic.gz')).toEqual(readEvidence(exported.file));
    });

    it('imports the released export into an empty home', () => {
      const record = `tickets/${exported.ticket.replace('/', '-')}.json`;
      const listEvidence = (home: string) =>
        readdirSync(join(workDirs[index], home, 'evidence'), { recursive: true, encoding: 'utf8' }).filter((name) =>
          name.includes('/'),
        );
      expect(results[index][importCommand]).toMatchObject({ exitCode: 0 });
      expect(readJson(`empty/${record}`).trail).toMatchObject(readJson(`home/${record}`).trail);
      expect(listEvidence('empty')).toHaveLength(exported.evidenceCount);
      expect(listEvidence('home')).toEqual(expect.arrayContaining(listEvidence('empty')));
    });
  },
);
