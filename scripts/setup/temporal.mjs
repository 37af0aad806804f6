import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { SetupFailure } from './failure.mjs';

/** Finds or fetches a Temporal CLI as the built product does, and writes down which, so that this checkout goes on with it. */
export async function requireTemporal({ root, env, offline, tell }) {
  const provide = join(root, 'dist', 'app', 'instance', 'temporal-cli', 'provide.js');
  const { setUpTemporalCli } = await import(pathToFileURL(provide).href);
  try {
    return await setUpTemporalCli({ root, env, fetch: offline ? 'never' : 'if-missing', tell: tell.note });
  } catch (error) {
    if (error.code !== 'MEDIC_TEMPORAL_CLI_MISSING') throw error;
    throw new SetupFailure('MEDIC_SETUP_TEMPORAL', `${error.message}.`, error.next);
  }
}
