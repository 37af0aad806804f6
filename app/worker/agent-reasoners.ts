import { join } from 'node:path';
import { isFileAgent, listAgentNames } from '../../src/config/agent.js';
import type { Reasoner } from '../../src/reasoner/reasoner.js';
import { createReportReasoner } from '../../src/reasoner/report.js';
import { agentsFolder } from '../config/content.js';
import type { LiveClaudeDeps } from './claude.js';
import type { WorkerSettings } from './settings.js';

type Deps = Omit<LiveClaudeDeps, 'model' | 'subject' | 'hosts' | 'rules'>;

/** For each agent that analyses files, sets up Claude or the rules to explain the agent's results. */
export async function openAgentReasoners(
  { reasoner }: Pick<WorkerSettings, 'reasoner'>,
  deps: Deps,
): Promise<ReadonlyMap<string, { readonly reasoner: Reasoner }>> {
  const names = (await listAgentNames(agentsFolder())).filter(isFileAgent);
  if (reasoner.kind !== 'claude') return new Map(names.map((name) => [name, { reasoner: createReportReasoner() }]));
  const { createLiveClaude } = await import('./claude.js');
  const claude = (name: string) =>
    createLiveClaude({
      ...deps,
      files: { ...deps.files, agentFile: join(agentsFolder(), `${name}.md`) },
      model: reasoner.model ?? null,
      ...describeAgentSubject(name),
      rules: createReportReasoner(),
    });
  return new Map(names.map((name) => [name, { reasoner: claude(name) }]));
}

/** Returns placeholder service details for the prompt of an agent that analyses files and has no service or hosts. */
export const describeAgentSubject = (name: string): Pick<LiveClaudeDeps, 'subject' | 'hosts'> => ({
  subject: { name, modes: [], upstream: [], actions: [], promptContext: PROMPT_CONTEXT },
  hosts: [],
});

const PROMPT_CONTEXT = `This ticket has no service, so there is nothing to query or repair. A user submitted files, or a message arrived. The input is evidence \`e1\`, as JSON
\`[{"name", "lines"}]\`. Code has already analyzed the input. The report is under EVIDENCE and contains the findings, a plan and anything that could not be read. Explain the report to the
person who has to act, in at most ten lines, with one \`escalate\` call: the underlying cause, what to do first, and why. Do not change the report's counts. If the files
show that the report is wrong, say so. No hypothesis is needed.`;
