import type { PodSettings } from '../config/kubernetes.js';
import type { ToolsConfig } from '../config/tools.js';
import { createAlertmanager } from './alertmanager.js';
import { buildScope, type ScopedService } from './kubernetes/scope.js';
import { createKubernetes } from './kubernetes.js';
import { createLoki } from './loki.js';
import { createMcpTool } from './mcp.js';
import { createPrometheus } from './prometheus.js';
import type { Tool } from './tool.js';

/** A service that runs in pods also gets a `kubernetes` tool, which reuses its connection settings. */
export function getSubjectTools({
  tools = {},
  kubernetes,
}: PodSettings & { readonly tools?: ToolsConfig }): ToolsConfig {
  if (!kubernetes) return tools;
  const { workloads, ...access } = kubernetes;
  const hasOperator = workloads.some((workload) => workload.startsWith('tidbcluster/'));
  return { ...tools, kubernetes: { ...access, operator: hasOperator ? ['tidbclusters'] : [] } };
}

/** Creates the tools that medic.yaml configures for a service. No requests are sent yet. */
export const openTools = (
  { prometheus, alertmanager, loki, kubernetes, mcp = [] }: ToolsConfig,
  env: NodeJS.ProcessEnv,
  sight?: { readonly own: ScopedService; readonly all: readonly ScopedService[] },
): readonly Tool[] => [
  ...(prometheus ? [createPrometheus(prometheus, env)] : []),
  ...(alertmanager ? [createAlertmanager(alertmanager, env)] : []),
  ...(loki ? [createLoki(loki, env)] : []),
  ...(kubernetes ? [createKubernetes(kubernetes, env, sight && buildScope(kubernetes, sight.own, sight.all))] : []),
  ...mcp.map((server) => createMcpTool(server, env)),
];
