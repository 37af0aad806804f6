import type { ConnectorOptions, SlackConnector } from '../slack/connector.js';

/** Starts the Slack connector, or returns `null` without loading Slack's SDK if medic.yaml has no `slack` section. */
export async function openSlack(options: ConnectorOptions): Promise<SlackConnector | null> {
  if (!(await options.getConfig()).slack) return null;
  const { startSlackConnector } = await import('../slack/connector.js');
  return startSlackConnector(options);
}
