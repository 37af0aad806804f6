import { join } from 'node:path';
import { resolveAgentFile } from '../../src/config/agent.js';
import { readConfigText } from '../../src/config/yaml-file.js';
import { packageRoot } from '../../src/util/package-root.js';

/** Absolute paths of the versioned files that this package ships. */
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

export const agentsFolder = (): string => join(packageRoot(), 'agents');

/** A prompt with `actions` in its front matter replaces the agent, and any other the system prompt. */
export async function resolvePromptOverride(prompt: string): Promise<Partial<ContentFiles>> {
  const { text } = await readConfigText(resolveAgentFile(prompt));
  const [, head = ''] = text.split(/^---$/m);
  return /^actions:/m.test(head) ? { agentFile: prompt } : { systemPromptFile: prompt };
}
