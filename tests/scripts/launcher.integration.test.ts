import { describe, expect, it } from '@jest/globals';
import { BUILT_FILES, createFixtureRoot, runNode } from './fixture-root.js';

describe('./medic', () => {
  it('runs the built CLI with its arguments', async () => {
    expect(await medic(BUILT_FILES, ['show', '42', '--json'])).toEqual({
      code: 0,
      stdout: 'ran show 42 --json\n',
      stderr: '',
    });
  });

  it('explains what to do if nothing is built', async () => {
    expect(await medic({}, ['show'])).toEqual({
      code: 1,
      stdout: '',
      stderr: 'MEDIC_BUILD_MISSING  Medic is not built in this checkout. Run `npm run setup` and try again.\n',
    });
  });

  it('explains in one line what to do if the CLI cannot be loaded', async () => {
    expect(await medic({ ...BUILT_FILES, 'dist/app/cli/main.js': "import 'gone';" }, ['show'])).toEqual({
      code: 1,
      stdout: '',
      stderr: expect.stringMatching(/^MEDIC_INSTALL_INCOMPLETE .*'gone'.*--reinstall.*\n$/),
    });
  });
});

function medic(files: Record<string, string>, args: readonly string[]) {
  return runNode(['medic', ...args], { cwd: createFixtureRoot(files) });
}
