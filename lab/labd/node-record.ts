import type { ChildProcess } from 'node:child_process';
import { constants } from 'node:os';
import { type ProcessIdentity, readProcessStatus } from './process-status.js';

/** The state of a node's process that labd saves, so that it persists across labd restarts. */
export interface NodeRecord {
  readonly starts: number;
  readonly pid: number | null;
  readonly processStart: string | null;
  readonly startedAt: string;
  readonly finishedAt: string | null;
  readonly exitCode: number | null;
  readonly signal: string | null;
  readonly stoppedByRequest: boolean;
  /** True if the node stopped only because labd shut down. Such a node is started again when labd next starts. */
  readonly endedWithLabd: boolean;
}

/**
 * Returns true if the lab daemon (labd) should start this node at start-up: either the node is new, or it was still
 * running when labd last exited.
 */
export function shouldStartWithLabd(record: NodeRecord | undefined): boolean {
  if (record === undefined) return true;
  const ranToTheEnd = record.finishedAt === null || record.endedWithLabd;
  return ranToTheEnd && !record.stoppedByRequest;
}

/**
 * Returns the PID and start time that identify a node's process. Returns `undefined` for a stopped node and on
 * non-Linux systems, where the start time is not recorded.
 */
export function getProcessIdentity({ pid, processStart }: NodeRecord): ProcessIdentity | undefined {
  return pid === null || processStart === null ? undefined : { pid, start: processStart };
}

/** Returns the record of a node that has never been started. */
export function buildInitialRecord(at: Date): NodeRecord {
  return {
    starts: 0,
    pid: null,
    processStart: null,
    startedAt: at.toISOString(),
    finishedAt: null,
    exitCode: null,
    signal: null,
    stoppedByRequest: false,
    endedWithLabd: false,
  };
}

/** Returns the record fields that change when a node starts. */
export function buildStartedFields({ pid }: ChildProcess, at: Date): Partial<NodeRecord> {
  return {
    pid: pid ?? null,
    processStart: pid === undefined ? null : (readProcessStatus(pid)?.start ?? null),
    startedAt: at.toISOString(),
    finishedAt: null,
    exitCode: null,
    signal: null,
    stoppedByRequest: false,
    endedWithLabd: false,
  };
}

/** Returns the record fields that change when a node's process exits. */
export function buildExitedFields({ code, signal, at }: NodeExit): Partial<NodeRecord> {
  return { pid: null, processStart: null, finishedAt: at.toISOString(), exitCode: getExitCode(code, signal), signal };
}

/** Exit status and exit time of a process. */
export interface NodeExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly at: Date;
}

function getExitCode(code: number | null, signal: NodeJS.Signals | null): number | null {
  return signal === null ? code : 128 + constants.signals[signal];
}
