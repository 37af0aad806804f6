import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { SetupFailure } from './failure.mjs';

/**
 * Finds or downloads a Temporal CLI using Medic's own compiled code, and records the choice so that this checkout keeps
 * using it.
 */
export async function requireTemporal({ root, env, offline, logger }) {
  const provide = join(root, 'dist', 'app', 'instance', 'temporal-cli', 'provide.js');
  const { setUpTemporalCli } = await import(pathToFileURL(provide).href);
  try {
    return await setUpTemporalCli({ root, env, fetch: offline ? 'never' : 'if-missing', onProgress: logger.note });
  } catch (error) {
    if (error.code !== 'MEDIC_TEMPORAL_CLI_MISSING') throw error;
    throw new SetupFailure('MEDIC_SETUP_TEMPORAL', `${error.message}.`, error.next);
  }
}
