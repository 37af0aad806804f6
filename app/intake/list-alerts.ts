import type { ToolsConfig, WebTool } from '../../src/config/tools.js';
import type { Result } from '../../src/domain/result.js';
import { type KnownSecrets, sanitizeForDisplay } from '../../src/domain/text/clean.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import type { Env } from '../../src/util/env.js';
import type { AlertList, Gap } from './sources/alert-list.js';
import { fetchAlertmanagerAlerts } from './sources/alertmanager.js';
import { fetchPrometheusAlerts } from './sources/prometheus.js';

export interface AlertSource {
  readonly kind: 'alertmanager' | 'prometheus';
  readonly tool: WebTool;
  /** The Prometheus that is configured beside an Alertmanager. */
  readonly prometheus?: WebTool;
}

/** Returns each Alertmanager once. Prometheus knows nothing of silences, so it is used only if there is none. */
export function listAlertSources(estate: {
  readonly tools?: ToolsConfig;
  readonly subjects: readonly { readonly tools?: ToolsConfig }[];
}): readonly AlertSource[] {
  const all = [estate, ...estate.subjects];
  const kind = all.some(({ tools }) => tools?.alertmanager) ? 'alertmanager' : 'prometheus';
  const sources = new Map<string, AlertSource>();
  for (const { tools } of all) {
    const tool = tools?.[kind];
    const key = JSON.stringify(tool);
    if (tool) sources.set(key, { kind, tool, prometheus: sources.get(key)?.prometheus ?? tools.prometheus });
  }
  return [...sources.values()];
}

export const fetchAlerts = ({ kind, tool, prometheus }: AlertSource, env: Env): Promise<Result<AlertList>> =>
  kind === 'alertmanager' ? fetchAlertmanagerAlerts(tool, env, prometheus) : fetchPrometheusAlerts(tool, env);

const MAX_GAP_CHARACTERS = 400;

/** Returns one line for each distinct gap. A gap quotes the server, so it is masked and shortened. */
export const describeGaps = (url: string, gaps: readonly Gap[], secrets: KnownSecrets = { known: [] }): string[] =>
  [...new Set(gaps.map(({ why }) => why))].map(
    (why) => `alerts may be missing from ${url}: ${toOneLine(sanitizeForDisplay(why, secrets), MAX_GAP_CHARACTERS)}`,
  );
