import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { findMissingKeys, type JsonOutput, spawnMedic } from './cli.js';
import { readJsonFixture } from './fixtures.js';
import { runOfflineCommands, STORED_HOME_ENV, unpackStoredHome } from './stored-home.js';

describe('a home that the released build stored', () => {
  const released = readJsonFixture<Record<string, string[]>>('stored-home-outputs.json');
  let workDir: string;
  let outputs: Record<string, JsonOutput>;
  const getValue = (command: string) => (outputs[command]!.document as { value: unknown }).value;
  const readJson = (file: string) => JSON.parse(readFileSync(join(workDir, file), 'utf8'));

  beforeAll(async () => {
    workDir = await unpackStoredHome();
    outputs = await runOfflineCommands(workDir);
  }, 300_000);
  afterAll(() => rmSync(workDir, { recursive: true, force: true }));

  it.each(Object.entries(released))('keeps the released keys of `medic %s --json`', (command, keys) => {
    expect(findMissingKeys(keys, outputs[command]!)).toEqual([]);
  });

  it.each([
    ['show tikv/1', 0],
    ['replay tikv/1', 0],
    ['knowledge check', 0],
    ['backtest --policy policy.yaml', 3],
    ['agent run ci-health --input builds', 3],
    ['policy test cases.jsonl', 3],
  ])('keeps the exit code of `medic %s`', (command, exitCode) => {
    expect(outputs[command]!.exitCode).toBe(exitCode);
  });

  it('shows the archived ticket with its whole timeline', () => {
    expect(getValue('tickets --all')).toMatchObject([
      { ticket: 'tikv/1', phase: 'resolved', belief: { cause: 'process-dead/tikv-0' } },
    ]);
    expect(getValue('timeline tikv/1')).toMatchObject(readJson('home/tickets/tikv-1.json').trail);
  });

  it('counts the recorded spending', () => {
    expect(getValue('budget')).toMatchObject({ total: { spentMicros: 700, reservedMicros: 0, calls: 1 } });
  });

  it('finds the post-mortem', () => {
    expect(getValue('knowledge search store')).toMatchObject([{ cause: 'process-dead/tikv-0', outcome: 'resolved' }]);
  });

  it('exports the ticket with all of its evidence', async () => {
    const readEvidence = (file: string) => JSON.parse(gunzipSync(readFileSync(join(workDir, file))).toString()).bodies;
    expect(await spawnMedic(workDir, ['export', 'tikv/1', 'new.medic.gz'], STORED_HOME_ENV)).toMatchObject({
      exitCode: 0,
    });
    expect(Object.keys(readEvidence('new.medic.gz'))).toHaveLength(9);
    expect(readEvidence('new.medic.gz')).toEqual(readEvidence('tikv-1.medic.gz'));
  }, 120_000);

  it('imports the released export into an empty home', async () => {
    const listEvidence = (home: string) => readdirSync(join(workDir, home, 'evidence'), { recursive: true }).sort();
    const args = ['import', 'tikv-1.medic.gz', '--home', 'empty'];
    expect(await spawnMedic(workDir, args, STORED_HOME_ENV)).toMatchObject({ exitCode: 0 });
    expect(readJson('empty/tickets/tikv-1.json').trail).toMatchObject(readJson('home/tickets/tikv-1.json').trail);
    expect(listEvidence('empty')).toEqual(listEvidence('home'));
  }, 120_000);
});
