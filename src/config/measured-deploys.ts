import type { DeployRule } from '../domain/agents/deploy-rule.js';
import type { ToolsConfig, WebTool } from './tools.js';

interface ToolsLookupConfig {
  readonly tools?: ToolsConfig;
  readonly subjects: readonly { readonly name: string; readonly tools?: ToolsConfig }[];
}

export const getSubjectPrometheus = (
  { tools, subjects }: ToolsLookupConfig,
  subject: string | undefined,
): WebTool | undefined => subjects.find(({ name }) => name === subject)?.tools?.prometheus ?? tools?.prometheus;

/** Returns the deploy rules whose objectives can be measured, because a Prometheus server is configured for them. */
export const listMeasurableDeploys = (
  config: ToolsLookupConfig & { readonly deploys?: readonly DeployRule[] },
): readonly DeployRule[] =>
  (config.deploys ?? []).filter(({ subject }) => getSubjectPrometheus(config, subject) !== undefined);
