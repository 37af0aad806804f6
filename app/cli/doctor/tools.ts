import { type Finding, fix, ok } from '../../../src/domain/finding.js';
import { openTools } from '../../../src/tools/open.js';
import type { Tool } from '../../../src/tools/tool.js';
import type { FleetSubject } from '../../config/subject.js';

/**
 * Checks that the external tools configured for a service, such as Prometheus, respond correctly. None of them is
 * required for monitoring.
 */
export const toolFindings = ({ name, tools = {} }: FleetSubject): Promise<readonly Finding[]> =>
  Promise.all(openTools(tools, process.env).map((tool) => toolFinding(`${name} ${tool.name}`, tool)));

async function toolFinding(name: string, tool: Tool): Promise<Finding> {
  try {
    return ok(name, await tool.checkStatus());
  } catch (error) {
    return fix(name, (error as Error).message);
  } finally {
    await tool.close();
  }
}
