import { readdirSync, statSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join, relative, sep } from 'node:path';
import type { RunningMedic } from '../../app/instance/bring-up.js';
import { listProcessGroupPids, readProcessCost } from '../process-cost.js';

/** Resource usage of a running Medic instance. Excludes the simulated cluster that it monitors. */
export interface Usage {
  readonly machineLoad1: number;
  /** Resident memory, by process group. */
  readonly memoryMiB: Readonly<Record<string, number>>;
  readonly openFiles: Readonly<Record<string, number>>;
  /** The size of the current history of each running workflow. */
  readonly historyKiB: Readonly<Record<string, number>>;
  /** File sizes, by top-level entry of the home directory. */
  readonly diskKiB: Readonly<Record<string, number>>;
}

const LAB_FOLDERS = ['lab', 'chaos'];

export async function readUsage(medic: RunningMedic): Promise<Usage> {
  const groups = Object.entries(medic.processes()).filter(([name]) => name !== 'lab');
  const sumByGroup = (read: (pid: number) => number) =>
    Object.fromEntries(
      groups.map(([name, leader]) => [
        name,
        Math.round(listProcessGroupPids(leader).reduce((sum, pid) => sum + readUnlessGone(() => read(pid)), 0)),
      ]),
    );
  return {
    machineLoad1: loadavg()[0] ?? 0,
    memoryMiB: sumByGroup((pid) => readProcessCost(pid).rssBytes / 2 ** 20),
    openFiles: sumByGroup((pid) => readdirSync(`/proc/${pid}/fd`).length),
    historyKiB: await readHistorySizes(medic),
    diskKiB: readDiskUse(medic.home),
  };
}

async function readHistorySizes({ client }: RunningMedic): Promise<Record<string, number>> {
  const sizes: Record<string, number> = {};
  for await (const { workflowId } of client.workflow.list({ query: 'ExecutionStatus = "Running"' })) {
    const { historySize = 0 } = await client.workflow.getHandle(workflowId).describe();
    sizes[workflowId] = Math.round(historySize / 1024);
  }
  return sizes;
}

function readDiskUse(home: string): Record<string, number> {
  const bytes = new Map<string, number>();
  for (const entry of readdirSync(home, { recursive: true, withFileTypes: true }).filter((one) => one.isFile())) {
    const path = join(entry.parentPath, entry.name);
    const [top = ''] = relative(home, path)
      .split(sep)
      .filter((name) => name !== 'demo');
    if (!LAB_FOLDERS.includes(top)) bytes.set(top, (bytes.get(top) ?? 0) + readUnlessGone(() => statSync(path).size));
  }
  return Object.fromEntries(
    [...bytes].map(([top, size]) => [top, Math.round(size / 1024)] as const).filter(([, kib]) => kib > 0),
  );
}

/** Runs `read`, and returns 0 if the temporary file or short-lived process has disappeared since it was listed. */
function readUnlessGone(read: () => number): number {
  try {
    return read() || 0;
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return 0;
    throw error;
  }
}
