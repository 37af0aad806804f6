import type { AgentReport } from '../domain/agents/agent-report.js';
import { examineRuns } from './ci-health/examine.js';
import { examineCosts } from './cost-monitoring/examine.js';
import { examineDependencies } from './dependency-triage/examine.js';
import { examineDeploy } from './deploy-verification/examine.js';
import type { InputFile } from './input-file.js';

/**
 * The part of an agent's analysis that needs no language model. It is deterministic and costs nothing to run, and a
 * model can build on its result.
 */
export type AgentAnalyzer = (material: readonly InputFile[], options: AnalyzerOptions) => AgentReport;

export interface AnalyzerOptions {
  /** Current time, in epoch milliseconds. */
  readonly now: number;
}

const TOOLS: Readonly<Record<string, AgentAnalyzer>> = {
  'ci-health': examineRuns,
  'cost-monitoring': examineCosts,
  'deploy-verification': examineDeploy,
  'dependency-triage': examineDependencies,
};

/**
 * Returns an agent's analysis function, or `undefined` if the agent investigates live services instead of input files.
 */
export const getAgentAnalyzer = (agent: string): AgentAnalyzer | undefined =>
  Object.hasOwn(TOOLS, agent) ? TOOLS[agent] : undefined;
