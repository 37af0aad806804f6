import { type FileAgent, isFileAgent } from '../config/agent.js';
import type { AgentReport } from '../domain/agents/agent-report.js';
import { examineRuns } from './ci-health/examine.js';
import { type Analysis, concludeReport } from './conclude.js';
import { examineCosts } from './cost-monitoring/examine.js';
import { examineDependencies } from './dependency-triage/examine.js';
import { examineDeploy } from './deploy-verification/examine.js';
import type { InputFile } from './input-file.js';

/** The part of an agent's analysis that needs no model. It is deterministic and costs nothing to run. */
export type AgentAnalyzer = (material: readonly InputFile[]) => AgentReport;

const TOOLS: Readonly<Record<FileAgent, (files: readonly InputFile[]) => Analysis>> = {
  'ci-health': examineRuns,
  'cost-monitoring': examineCosts,
  'deploy-verification': examineDeploy,
  'dependency-triage': examineDependencies,
};

/** Returns `undefined` if the agent investigates live services instead of input files. */
export function getAgentAnalyzer(agent: string): AgentAnalyzer | undefined {
  if (!isFileAgent(agent)) return undefined;
  const examine = TOOLS[agent];
  return (material) => {
    const analysis = examine(material.filter((file) => describeUnusable(file) === null));
    const unusable = material.flatMap((file) => describeUnusable(file) ?? []);
    return concludeReport({ ...analysis, gaps: [...unusable, ...analysis.gaps] });
  };
}

function describeUnusable({ name, text, unread }: InputFile): string | null {
  if (unread !== undefined) return `${name}: ${unread}`;
  return /\S/.test(text) ? null : `${name}: the file is empty`;
}
