import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { ThreadData } from '../../src/agents/thread.js';
import type { AgentReport } from '../../src/domain/agents/agent-report.js';
import { compiledFile } from '../../src/util/package-root.js';

/** Has the tools of an agent work beside this thread, which has to watch services meanwhile. Rejects with what a tool threw. */
export async function examineInThread(data: ThreadData, signal?: AbortSignal): Promise<AgentReport> {
  const thread = new Worker(compiledFile('src/agents/thread.ts'), { workerData: data });
  try {
    const [report] = (await once(thread, 'message', { signal })) as [AgentReport];
    return report;
  } finally {
    await thread.terminate();
  }
}
