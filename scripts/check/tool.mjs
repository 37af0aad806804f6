import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../setup/run.mjs';

/**
 * Creates a check that runs the binary `name` of an installed package with `args`, in the checkout root. The check
 * passes if the exit code is 0.
 */
export function createToolCheck(packageName, name, args) {
  return async ({ root }) => {
    const { code, output } = await run(process.execPath, [getBinaryPath(root, packageName, name), ...args], {
      cwd: root,
    });
    return { ok: code === 0, output };
  };
}

/** Returns the path of a package's binary, to run directly with Node. `npx` would add half a second per call. */
export function getBinaryPath(root, packageName, name) {
  const folder = join(root, 'node_modules', packageName);
  const { bin } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  return join(folder, typeof bin === 'string' ? bin : bin[name]);
}
