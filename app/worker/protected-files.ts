import { listLoginPaths } from '../config/inventory/project.js';
import { loadMedicConfig } from '../config/medic.js';
import type { WorkerSettings } from './settings.js';

/**
 * Keeps commands away from files that medic.yaml names. Anyone who reads the Slack connector's key can forge an
 * approval, and anyone who edits the inventory chooses where Medic logs in.
 */
export async function protectConfiguredFiles<S extends Pick<WorkerSettings, 'configFile' | 'ownPaths'>>(
  settings: S,
): Promise<S> {
  // Ignore an invalid medic.yaml here. The code that uses the configuration reports the error.
  const { slack, inventoryPath } = (await loadMedicConfig(settings.configFile).catch(() => null)) ?? {};
  const files = [slack?.identity, slack?.botToken.file, slack?.appToken.file].filter((path) => path !== undefined);
  if (inventoryPath) files.push(...listLoginPaths(inventoryPath));
  return { ...settings, ownPaths: [...settings.ownPaths, ...files] };
}
