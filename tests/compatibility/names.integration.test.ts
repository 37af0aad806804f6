import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { CURRENT_NAMES } from './current-names.js';
import { findMissing, PROJECT_ROOT, RELEASES, readJsonFixture } from './fixtures.js';

type NameKind = keyof typeof CURRENT_NAMES;

describe.each(RELEASES)('names of release %s', (release) => {
  const released = readJsonFixture<Record<NameKind, string[]>>(release, 'names.json');

  it.each(Object.keys(released) as NameKind[])('keeps all released %s', async (kind) => {
    expect(findMissing(released[kind], await CURRENT_NAMES[kind](released[kind]))).toEqual([]);
  });

  it('keeps the files that the released docs tell users to run or edit', () => {
    const paths = readJsonFixture<string[]>(release, 'documented-paths.json');
    expect(paths.filter((path) => !existsSync(join(PROJECT_ROOT, path)))).toEqual([]);
  });
});
