import type { DeployRule } from '../domain/agents/deploy-rule.js';
import type { ToolsConfig, WebTool } from './tools.js';

interface Asked {
  readonly tools?: ToolsConfig;
  readonly subjects: readonly { readonly name: string; readonly tools?: ToolsConfig }[];
}

/** The Prometheus that is asked about a service: its own, else that of all. */
export const prometheusOf = ({ tools, subjects }: Asked, subject: string | undefined): WebTool | undefined =>
  subjects.find(({ name }) => name === subject)?.tools?.prometheus ?? tools?.prometheus;

/** What deploys are held against, as far as there is a Prometheus that can tell. */
export const measuredDeploys = (config: Asked & { readonly deploys?: readonly DeployRule[] }): readonly DeployRule[] =>
  (config.deploys ?? []).filter(({ subject }) => prometheusOf(config, subject) !== undefined);
