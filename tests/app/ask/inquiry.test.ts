import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { withInquiry } from '../../../app/ask/inquiry.js';

const folder = mkdtempSync(join(tmpdir(), 'medic-asked-'));
const { pid: dead } = spawnSync('true');
const [killed, living] = [`medic-inquiry-${dead}-a`, `medic-inquiry-${process.ppid}-b`];
const createdFolders = [folder, ...[killed, living].map((name) => join(tmpdir(), name))];
afterAll(() => {
  for (const one of createdFolders) rmSync(one, { recursive: true, force: true });
});

it('removes its own temporary files, and those left by a killed inquiry', async () => {
  const configFile = join(folder, 'medic.yaml');
  const redis = '{ name: prod, type: redis, environment: practice, redis: { endpoints: [redis://127.0.0.1:1] } }';
  writeFileSync(configFile, `version: 1\nsubjects: [${redis}]\n`);
  for (const name of [killed, living]) mkdirSync(join(tmpdir(), name));
  const own = `medic-inquiry-${process.pid}-`;
  const listCopies = () =>
    readdirSync(tmpdir()).filter((name) => [killed, living].includes(name) || name.startsWith(own));
  const during = await withInquiry({ home: join(folder, 'home'), configFile, warn: () => {} }, async () =>
    listCopies(),
  );
  expect(during).toHaveLength(2);
  expect(during).toEqual(expect.arrayContaining([living, expect.stringContaining(own)]));
  expect(listCopies()).toEqual([living]);
});
