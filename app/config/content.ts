import { join } from 'node:path';
import { resolveAgentFile } from '../../src/config/agent.js';
import { readConfigText } from '../../src/config/yaml-file.js';
import { packageRoot } from '../../src/util/package-root.js';

/**
 * Absolute paths of the versioned files that this package ships: the agent, models, system prompt, policy and budget.
 */
export interface ContentFiles {
  readonly policyFile: string;
  readonly budgetFile: string;
  readonly agentFile: string;
  readonly modelsFile: string;
  readonly systemPromptFile: string;
}

export function contentFiles(): ContentFiles {
  const file = (...parts: string[]) => join(packageRoot(), ...parts);
  return {
    policyFile: file('policies', 'lab.yaml'),
    budgetFile: file('policies', 'budget.yaml'),
    agentFile: resolveAgentFile(file('agents', 'on-call-triage.md')),
    modelsFile: file('agents', 'models.yaml'),
    systemPromptFile: file('agents', 'prompts', 'system.md'),
  };
}

/** Returns the directory that contains all agents, with one folder each. */
export const agentsFolder = (): string => join(packageRoot(), 'agents');

/**
 * Determines which bundled file a custom prompt replaces. If the prompt's front matter has an `actions` key, it
 * replaces the agent definition. Otherwise it replaces the system prompt. Throws `MEDIC_CONFIG_*` if the prompt cannot
 * be read.
 */
export async function resolvePromptOverride(prompt: string): Promise<Partial<ContentFiles>> {
  const { text } = await readConfigText(resolveAgentFile(prompt));
  const [, head = ''] = text.split(/^---$/m);
  return /^actions:/m.test(head) ? { agentFile: prompt } : { systemPromptFile: prompt };
}
