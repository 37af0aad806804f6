import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { PROJECT_ROOT } from './fixtures.js';

const read = (name: string) => readFileSync(join(PROJECT_ROOT, 'workflows/frozen', name));

it('has not changed the frozen ticket since scripts/freeze-ticket.mjs wrote it', () => {
  const sums = readdirSync(join(PROJECT_ROOT, 'workflows/frozen'))
    .filter((name) => name !== 'SHA256SUMS')
    .map((name) => `${createHash('sha256').update(read(name)).digest('hex')}  ${name}\n`);
  expect(sums.join('')).toBe(String(read('SHA256SUMS')));
});
