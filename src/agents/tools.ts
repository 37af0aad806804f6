import type { AgentReport } from '../domain/agents/agent-report.js';
import { examineRuns } from './ci-health/examine.js';
import { examineCosts } from './cost-monitoring/examine.js';
import { examineDependencies } from './dependency-triage/examine.js';
import { examineDeploy } from './deploy-verification/examine.js';
import type { Material } from './material.js';

/** What an agent knows to do without a model: deterministic, free, and the ground that a model stands on. */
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

/** The tools of an agent; `undefined`: it works on services, in tickets. */
export const toolsOf = (agent: string): Examine | undefined => (Object.hasOwn(TOOLS, agent) ? TOOLS[agent] : undefined);
