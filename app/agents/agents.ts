import { join } from 'node:path';
import { listAgentNames, loadAgent } from '../../src/config/agent.js';
import type { Agent } from '../../src/domain/agents/agent.js';
import { agentsFolder } from '../config/content.js';

export async function loadAgents(): Promise<readonly Agent[]> {
  const names = await listAgentNames(agentsFolder());
  return Promise.all(names.map((name) => loadAgent(join(agentsFolder(), `${name}.md`))));
}
