import { join } from 'node:path';
import type { InputFile } from '../../src/agents/input-file.js';
import { readInputFiles } from '../../src/agents/read-input-files.js';
import { getAgentAnalyzer } from '../../src/agents/tools.js';
import type { AgentReport } from '../../src/domain/agents/agent-report.js';

/** Reads the input material for an agent from a fixture directory. */
export const readAgentFixture = (agent: string, name: string) =>
  readInputFiles([join(import.meta.dirname, '../fixtures/agents', agent, name)]);

/** Runs an agent on input files, which may also be given as texts keyed by path. */
export function runAgent(agent: string, files: readonly InputFile[] | Readonly<Record<string, string>>): AgentReport {
  const analyze = getAgentAnalyzer(agent);
  if (!analyze) throw new Error(`${agent} does not read files`);
  return analyze(Array.isArray(files) ? files : Object.entries(files).map(([name, text]) => ({ name, text })));
}
