import { chmodSync, mkdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { withInstanceHandle } from '../../../app/instance/instance-handle.js';
import { openInstance } from '../../../app/instance/process/instance.js';
import { startTemporal } from '../../../app/instance/start-temporal.js';
import { claimWebSettings } from '../../../app/instance/web-settings.js';
import { DEFAULT_WEB_CONFIG } from '../../../src/config/web.js';
import { createTemporaryFolder } from './process/temporary.js';

const getMode = (...path: string[]) => statSync(join(...path)).mode & 0o777;

/** Starts Temporal as `medic up` does, and returns the modes of its database files while it runs. */
const startTemporalIn = (home: string): Promise<number[]> =>
  withInstanceHandle({ home, report: () => {} }, async ({ supervisor, port, close }) => {
    const ports = { temporal: await port('temporal', 7233), ui: await port('ui', 8233) };
    mkdirSync(join(home, 'logs'));
    const options = { stage: home, address: `127.0.0.1:${ports.temporal}`, ports, report: () => {} };
    const { connection } = await startTemporal(supervisor, options);
    const modes = ['', '-wal', '-shm'].map((suffix) => getMode(home, `temporal.db${suffix}`));
    await connection.close();
    await close();
    return modes;
  });

describe('a home directory that others can read', () => {
  it("has Medic's files made private at the start, and nothing else changed", () => {
    const [home, elsewhere] = [createTemporaryFolder(), createTemporaryFolder()];
    const [folders, files] = [
      ['tickets', 'evidence', 'logs'],
      ['temporal.db', 'temporal.db-wal', 'firing-alerts.json'],
    ];
    for (const name of folders) mkdirSync(join(home, name));
    for (const name of [...files, 'notes.txt']) writeFileSync(join(home, name), '');
    for (const name of ['.', ...folders, ...files, 'notes.txt']) chmodSync(join(home, name), 0o755);
    chmodSync(elsewhere, 0o755);
    symlinkSync(elsewhere, join(home, 'snapshots'));
    openInstance({ home }).close();
    for (const name of [...folders, ...files, 'knowledge']) expect([name, getMode(home, name)]).toEqual([name, 0o700]);
    expect([getMode(home), getMode(home, 'notes.txt'), getMode(elsewhere)]).toEqual([0o755, 0o755, 0o755]);
  });

  it('gets a private Temporal database', async () => {
    expect(await startTemporalIn(createTemporaryFolder())).toEqual([0o600, 0o600, 0o600]);
  }, 60_000);
});

describe('a damaged file in the home directory', () => {
  it.each([
    ['empty', ''],
    ['overwritten', 'x'.repeat(8192)],
  ])(
    'is named if it is an %s temporal.db',
    async (_, text) => {
      const home = createTemporaryFolder();
      writeFileSync(join(home, 'temporal.db'), text);
      await expect(startTemporalIn(home)).rejects.toMatchObject({
        code: 'MEDIC_TEMPORAL_DB_DAMAGED',
        message: expect.stringContaining(join(home, 'temporal.db')),
      });
    },
    60_000,
  );

  it('does not move the web page to the port that a truncated `web-port` names', async () => {
    const home = createTemporaryFolder();
    writeFileSync(join(home, 'web-port'), '84');
    const settings = await claimWebSettings(
      DEFAULT_WEB_CONFIG,
      { home, port: async (_, preferred) => preferred },
      null,
    );
    expect(settings?.listen.port).toBe(8470);
  });
});
