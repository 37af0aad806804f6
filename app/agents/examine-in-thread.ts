import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { ThreadData } from '../../src/agents/thread.js';
import type { AgentReport } from '../../src/domain/agents/agent-report.js';
import { compiledFile } from '../../src/util/package-root.js';

/** Uses a worker thread so that this thread can keep monitoring. Rejects with any error that a tool throws. */
export async function examineInThread(data: ThreadData, signal?: AbortSignal): Promise<AgentReport> {
  const thread = new Worker(compiledFile('src/agents/thread.ts'), { workerData: data });
  try {
    const [report] = (await once(thread, 'message', { signal })) as [AgentReport];
    return report;
  } finally {
    await thread.terminate();
  }
}
