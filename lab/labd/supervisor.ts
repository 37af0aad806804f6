import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { MedicError } from '../../src/domain/errors.js';
import { getLabPaths, readNodeOptions, type StateFile, writeNodeOptions, writeStateFile } from './files.js';
import { createLabNode, type LabNode } from './node.js';
import { openNodeLog } from './node-log.js';
import { getProcessIdentity, type NodeRecord, shouldStartWithLabd } from './node-record.js';
import { isAlive, type ProcessIdentity, signalProcess } from './process-status.js';
import type { NodePlan } from './topology.js';

/** Starts and stops a lab's nodes. */
export interface Supervisor {
  readonly nodes: readonly LabNode[];
  /**
   * Returns a node by name.
   *
   * @throws MedicError `MEDIC_LAB_UNKNOWN_NODE`
   */
  node(name: string): LabNode;
  /**
   * Starts new nodes and those that were running when the previous labd exited. Spare nodes that never ran, and nodes
   * that died or were stopped, stay down.
   */
  startAll(): Promise<void>;
  /** Stops every node, each within the grace period. */
  stopAll(options: { graceMs: number }): Promise<void>;
}

export interface SupervisorDeps<Role extends string> {
  readonly dir: string;
  readonly saved: StateFile;
  readonly nodes: readonly NodePlan<Role>[];
  /** Returns the program and arguments that start a node. Called at each start. */
  readonly command: (node: NodePlan<Role>) => readonly string[];
  readonly now: () => Date;
  /** Called for every process that is started. */
  readonly onStarted: (process: ProcessIdentity) => void;
}

/** Creates a supervisor for a lab's nodes. It saves each change in a node's state to `state.json` immediately. */
export function createSupervisor<Role extends string>(deps: SupervisorDeps<Role>): Supervisor {
  const { dir, saved, now, onStarted, command, nodes: plans } = deps;
  const persist = () => writeStateFile(dir, Object.fromEntries(nodes.map((node) => [node.name, node.record()])));
  // Create any missing options files, so that each node has one from its first start, as a real node has a
  // configuration file.
  for (const { name } of plans) if (!existsSync(getLabPaths(dir).options(name))) writeNodeOptions(dir, name, []);
  const nodes: LabNode[] = plans.map((plan) =>
    createLabNode({
      plan,
      command: () => [...command(plan), ...readNodeOptions(dir, plan.name)],
      log: openNodeLog({ file: getLabPaths(dir).log(plan.name), now }),
      now,
      saved: markFinished(saved[plan.name], now()),
      onChange: persist,
      onStarted,
    }),
  );
  return {
    nodes,
    node(name) {
      const found = nodes.find((node) => node.name === name);
      if (found) return found;
      throw new MedicError(
        'MEDIC_LAB_UNKNOWN_NODE',
        `unknown node ${name}; the nodes are ${nodes.map((n) => n.name).join(', ')}`,
      );
    },
    async startAll() {
      const spares = new Set(plans.filter(({ isSpare }) => isSpare).map(({ name }) => name));
      const isDue = (name: string) => (saved[name] ? shouldStartWithLabd(saved[name]) : !spares.has(name));
      await Promise.all(nodes.filter(({ name }) => isDue(name)).map((node) => node.start()));
    },
    async stopAll(options) {
      await Promise.all(nodes.map((node) => node.stopForShutdown(options)));
    },
  };
}

const LEFTOVER_POLL_MS = 50;

/**
 * Kills processes left by an earlier labd in this directory, and waits until they exit and release their data.
 *
 * @throws MedicError `MEDIC_LAB_FAILED` if one is still running at the deadline.
 */
export async function killLeftovers({ saved, deadlineMs }: { saved: StateFile; deadlineMs: number }): Promise<void> {
  const processes = Object.values(saved).flatMap((record) => getProcessIdentity(record) ?? []);
  for (const process of processes) signalProcess(process, 'SIGKILL');
  for (let waitedMs = 0; processes.some(isAlive); waitedMs += LEFTOVER_POLL_MS) {
    if (waitedMs >= deadlineMs)
      throw new MedicError(
        'MEDIC_LAB_FAILED',
        `a node left over from an earlier run did not exit after SIGKILL: pid ${processes.find(isAlive)?.pid}`,
      );
    await sleep(LEFTOVER_POLL_MS);
  }
}

/**
 * Marks a node's saved record as finished. If the previous labd was killed, the record still shows a process that no
 * longer exists.
 */
function markFinished(record: NodeRecord | undefined, at: Date): NodeRecord | undefined {
  if (record === undefined || record.finishedAt !== null) return record;
  return { ...record, pid: null, processStart: null, finishedAt: at.toISOString() };
}
