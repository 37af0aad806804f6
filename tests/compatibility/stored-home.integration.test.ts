import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { findMissingKeys, type JsonOutput, spawnMedic } from './cli.js';
import { PROJECT_ROOT, RELEASES, readJsonFixture } from './fixtures.js';
import { describeStoredHome, getStoredHomeEnv, runOfflineCommands, unpackStoredHome } from './stored-home.js';

describe.each(RELEASES)('a home that release %s stored', (release) => {
  const stored = describeStoredHome(release);
  const { exported, cause } = stored;
  const env = getStoredHomeEnv(stored);
  const released = readJsonFixture<Record<string, string[]>>(release, 'stored-home-outputs.json');
  let workDir: string;
  let outputs: Record<string, JsonOutput>;
  const getValue = (command: string) => (outputs[command]!.document as { value: unknown }).value;
  const readJson = (file: string) => JSON.parse(readFileSync(join(workDir, file), 'utf8'));

  beforeAll(async () => {
    workDir = await unpackStoredHome(stored);
    outputs = await runOfflineCommands(stored, workDir);
  }, 300_000);
  afterAll(() => rmSync(workDir, { recursive: true, force: true }));

  it.each(Object.entries(released))('keeps the released keys of `medic %s --json`', (command, keys) => {
    expect(findMissingKeys(keys, outputs[command]!)).toEqual([]);
  });

  it.each(Object.entries(stored.exitCodes))('keeps the exit code of `medic %s`', (command, exitCode) => {
    expect(outputs[command]!.exitCode).toBe(exitCode);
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

  it('counts the recorded spending', () => {
    expect(getValue('budget')).toMatchObject({ total: stored.spending });
  });

  it('finds the post-mortem', () => {
    expect(getValue('knowledge search store')).toContainEqual(expect.objectContaining({ cause, outcome: 'resolved' }));
  });

  it('exports the ticket with all of its evidence', async () => {
    const readEvidence = (file: string) => JSON.parse(gunzipSync(readFileSync(join(workDir, file))).toString()).bodies;
    expect(await spawnMedic(workDir, ['export', exported.ticket, 'new.medic.gz'], env)).toMatchObject({
      exitCode: 0,
    });
    expect(Object.keys(readEvidence('new.medic.gz'))).toHaveLength(exported.evidenceCount);
    expect(readEvidence('new.medic.gz')).toEqual(readEvidence(exported.file));
  }, 120_000);

  it('imports the released export into an empty home', async () => {
    const record = `tickets/${exported.ticket.replace('/', '-')}.json`;
    const listEvidence = (home: string) =>
      readdirSync(join(workDir, home, 'evidence'), { recursive: true, encoding: 'utf8' }).filter((name) =>
        name.includes('/'),
      );
    const args = ['import', exported.file, '--home', 'empty'];
    expect(await spawnMedic(workDir, args, env)).toMatchObject({ exitCode: 0 });
    expect(readJson(`empty/${record}`).trail).toMatchObject(readJson(`home/${record}`).trail);
    expect(listEvidence('empty')).toHaveLength(exported.evidenceCount);
    expect(listEvidence('home')).toEqual(expect.arrayContaining(listEvidence('empty')));
  }, 120_000);
});
