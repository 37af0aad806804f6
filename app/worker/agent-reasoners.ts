import { join } from 'node:path';
import { getAgentAnalyzer } from '../../src/agents/tools.js';
import { listAgentNames } from '../../src/config/agent.js';
import type { Reasoner } from '../../src/reasoner/reasoner.js';
import { createReportReasoner } from '../../src/reasoner/report.js';
import { agentsFolder } from '../config/content.js';
import type { LiveClaudeDeps } from './claude.js';
import type { WorkerSettings } from './settings.js';

type Deps = Omit<LiveClaudeDeps, 'model' | 'subject' | 'hosts' | 'rules'>;

/** Creates the reasoners that explain each agent's tool findings, keyed by agent name. */
export async function openAgentReasoners(
  { reasoner }: Pick<WorkerSettings, 'reasoner'>,
  deps: Deps,
): Promise<ReadonlyMap<string, { readonly reasoner: Reasoner }>> {
  const names = (await listAgentNames(agentsFolder())).filter((name) => getAgentAnalyzer(name) !== undefined);
  if (reasoner.kind !== 'claude') return new Map(names.map((name) => [name, { reasoner: createReportReasoner() }]));
  const { createLiveClaude } = await import('./claude.js');
  const claude = (name: string) =>
    createLiveClaude({
      ...deps,
      files: { ...deps.files, agentFile: join(agentsFolder(), `${name}.md`) },
      model: reasoner.model ?? null,
      subject: { name, causes: [], actions: [], promptContext: PROMPT_CONTEXT },
      ...{ hosts: [], rules: createReportReasoner() },
    });
  return new Map(names.map((name) => [name, { reasoner: claude(name) }]));
}

const PROMPT_CONTEXT = `There is no service this time, and nothing to query or to repair: somebody handed in files, or a message came. They are \`e1\`, as JSON
\`[{"name", "lines"}]\`. Code has examined them: its report stands under EVIDENCE, with what was found, a plan and what could not be read. Explain it to the
person who has to act, in at most ten lines, by one \`escalate\`: what is behind it, what to do first and why. Correct nothing of its counts; say so
where the files show that it is wrong. A hypothesis is not needed.`;
