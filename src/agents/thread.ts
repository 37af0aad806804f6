import { parentPort, workerData } from 'node:worker_threads';
import { truncateReport } from '../domain/agents/agent-report.js';
import { unpackInputFiles } from './input-file.js';
import { getAgentAnalyzer } from './tools.js';

/** Input for the worker thread, which posts its report and exits. */
export interface ThreadData {
  readonly agent: string;
  /** The input files, serialised by `packInputFiles`. */
  readonly packed: string;
}

const { agent, packed } = workerData as ThreadData;
const tools = getAgentAnalyzer(agent);
if (!tools) throw new Error(`${agent} has no tools for examining files`);
parentPort?.postMessage(truncateReport(tools(unpackInputFiles(packed))));
