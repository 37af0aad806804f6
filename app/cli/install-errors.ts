import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { packageRoot } from '../../src/util/package-root.js';

const LOAD_ERROR_CODES: readonly unknown[] = ['ERR_MODULE_NOT_FOUND', 'MODULE_NOT_FOUND', 'ERR_DLOPEN_FAILED'];

/** Names a module that is missing or cut short. Returns `null` for any other error. */
export function toInstallError(error: unknown): MedicError | null {
  if (!(error instanceof Error)) return null;
  const isMissing = 'code' in error && LOAD_ERROR_CODES.includes(error.code);
  // The stack of a file that cannot be parsed starts with the file's path.
  const isCutShort = error instanceof SyntaxError && /^.*\/node_modules\/.*:\d+\n/.test(error.stack ?? '');
  return isMissing || isCutShort ? describeLoadError(error) : null;
}

/** After an interrupted install, `npm install` keeps the half-written packages, so only a new install repairs them. */
export function describeLoadError({ message }: Error): MedicError {
  const isCheckout = existsSync(join(packageRoot(), 'scripts', 'setup.mjs'));
  return new MedicError(
    'MEDIC_INSTALL_INCOMPLETE',
    `Medic cannot load its own code: ${message.split('\n')[0]}`,
    isCheckout ? `Run \`npm run setup -- --reinstall\` in ${packageRoot()}.` : 'Uninstall Medic, and install it again.',
  );
}
