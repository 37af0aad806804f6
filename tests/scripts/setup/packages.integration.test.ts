import { describe, expect, it } from '@jest/globals';
import { arePackagesUpToDate } from '../../../scripts/setup/installed.mjs';
import { createFixtureRoot } from '../fixture-root.js';

const LEFT = { version: '1.0.0', integrity: 'sha512-left' };
const PARENT = { ...LEFT, dependencies: { right: '1' } };
const NATIVE = { ...LEFT, optionalDependencies: { here: '1', mac: '1' } };
const HERE = { ...LEFT, optional: true, os: [process.platform], cpu: [process.arch] };
const MAC = { ...HERE, os: ['darwin'] };

type Packages = Record<string, object>;

/** The project depends on `left`. */
function createRoot(locked: Packages, recorded: Packages, onDisk = Object.keys(recorded)): string {
  const format = (packages: Packages) =>
    JSON.stringify({
      packages: Object.fromEntries(Object.entries(packages).map(([name, entry]) => [`node_modules/${name}`, entry])),
    });
  return createFixtureRoot({
    'package.json': JSON.stringify({ dependencies: { left: '1.0.0' } }),
    'package-lock.json': format(locked),
    'node_modules/.package-lock.json': format(recorded),
    ...Object.fromEntries(onDisk.map((name) => [`node_modules/${name}/package.json`, '{}'])),
  });
}

describe('node_modules matches the lock file', () => {
  it.each<[string, Packages, Packages, boolean]>([
    ['if every package is installed with the expected version and hash', { left: LEFT }, { left: LEFT }, true],
    [
      "even if another platform's binary is missing",
      { left: NATIVE, here: HERE, mac: MAC },
      { left: NATIVE, here: HERE },
      true,
    ],
    ["not if this platform's binary is missing", { left: NATIVE, here: HERE, mac: MAC }, { left: NATIVE }, false],
    ['not if a package is missing', { left: LEFT }, {}, false],
    ['not if a package that another needs is missing', { left: PARENT, right: LEFT }, { left: PARENT }, false],
    ['not if a version differs', { left: LEFT }, { left: { ...LEFT, version: '1.0.1' } }, false],
    ['not if a hash differs', { left: LEFT }, { left: { ...LEFT, integrity: 'sha512-other' } }, false],
    [
      'not if an optional package is installed at a different version',
      { left: { ...LEFT, optional: true } },
      { left: { ...LEFT, version: '2.0.0' } },
      false,
    ],
  ])('%s', (_title, locked, installed, agrees) => {
    expect(arePackagesUpToDate(createRoot(locked, installed))).toBe(agrees);
  });

  it('not after an interrupted install that left no record', () => {
    const root = createFixtureRoot({
      'package.json': JSON.stringify({ dependencies: { left: '1.0.0' } }),
      'node_modules/left/package.json': '{}',
    });
    expect(arePackagesUpToDate(root)).toBe(false);
  });

  it('not if the copy that a package loads was deleted, although the record lists it', () => {
    const packages = { left: PARENT, right: LEFT, 'left/node_modules/right': LEFT };
    expect(arePackagesUpToDate(createRoot(packages, packages, ['left', 'right']))).toBe(false);
    expect(arePackagesUpToDate(createRoot(packages, packages, ['left', 'left/node_modules/right']))).toBe(true);
  });
});
