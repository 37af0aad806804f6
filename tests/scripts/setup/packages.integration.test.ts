import { describe, expect, it } from '@jest/globals';
import { arePackagesUpToDate } from '../../../scripts/setup/packages.mjs';
import { createFixtureRoot } from '../fixture-root.js';

const LEFT = { version: '1.0.0', integrity: 'sha512-left' };

describe('node_modules matches the lock file', () => {
  it.each([
    ['if every package is installed with the expected version and hash', { left: LEFT }, { left: LEFT }, true],
    ['even if an optional package is missing', { left: LEFT, mac: { ...LEFT, optional: true } }, { left: LEFT }, true],
    ['not if a package is missing', { left: LEFT, right: LEFT }, { left: LEFT }, false],
    ['not if a version differs', { left: LEFT }, { left: { ...LEFT, version: '1.0.1' } }, false],
    ['not if a hash differs', { left: LEFT }, { left: { ...LEFT, integrity: 'sha512-other' } }, false],
    [
      'not if an optional package is installed at a different version',
      { left: { ...LEFT, optional: true } },
      { left: { ...LEFT, version: '2.0.0' } },
      false,
    ],
  ])('%s', (_title, locked, installed, agrees) => {
    const root = createFixtureRoot({
      'package-lock.json': JSON.stringify({ packages: { '': {}, ...locked } }),
      'node_modules/.package-lock.json': JSON.stringify({ packages: installed }),
    });
    expect(arePackagesUpToDate(root)).toBe(agrees);
  });

  it('not after an interrupted install that left no record', () => {
    const root = createFixtureRoot({ 'node_modules/left/package.json': '{}' });
    expect(arePackagesUpToDate(root)).toBe(false);
  });
});
