import type { AgentReport } from '../domain/agents/agent-report.js';
import { examineRuns } from './ci-health/examine.js';
import { examineCosts } from './cost-monitoring/examine.js';
import { examineDependencies } from './dependency-triage/examine.js';
import { examineDeploy } from './deploy-verification/examine.js';
import type { Material } from './material.js';

/** An agent's analysis that needs no model. It is deterministic and free, and a model builds on its result. */
export type Examine = (material: readonly Material[], options: ExamineOptions) => AgentReport;

export interface ExamineOptions {
  /** Epoch ms. */
  readonly now: number;
}

const TOOLS: Readonly<Record<string, Examine>> = {
  'ci-health': examineRuns,
  'cost-monitoring': examineCosts,
  'deploy-verification': examineDeploy,
  'dependency-triage': examineDependencies,
};

/** Returns an agent's analysis function, or `undefined` if the agent works on services through tickets. */
export const getAgentAnalyzer = (agent: string): Examine | undefined => (Object.hasOwn(TOOLS, agent) ? TOOLS[agent] : undefined);
