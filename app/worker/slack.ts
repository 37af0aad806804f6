import { loadMedicConfig } from '../config/medic.js';
import type { ConnectorOptions, SlackConnector } from '../slack/connector.js';
import type { WorkerSettings } from './settings.js';

/** Starts the Slack connector, or returns `null` without loading Slack's SDK if medic.yaml has no `slack` section. */
export async function openSlack(options: ConnectorOptions): Promise<SlackConnector | null> {
  if (!(await options.getConfig()).slack) return null;
  const { startSlackConnector } = await import('../slack/connector.js');
  return startSlackConnector(options);
}

/** Anyone who reads the connector's key can forge an approval from any Slack user. */
export async function protectSlackFiles<S extends Pick<WorkerSettings, 'configFile' | 'ownPaths'>>(
  settings: S,
): Promise<S> {
  // Ignore an invalid medic.yaml here. The code that uses the configuration reports the error.
  const slack = (await loadMedicConfig(settings.configFile).catch(() => null))?.slack;
  const files = [slack?.identity, slack?.botToken.file, slack?.appToken.file].filter((path) => path !== undefined);
  return { ...settings, ownPaths: [...settings.ownPaths, ...files] };
}
