import { formatErrorLine, MedicError } from '../../src/domain/errors.js';
import type { ProfileName } from '../../src/domain/profile.js';
import { computeSlowdown, describeSlowdown, isTooSlowFor, readSchedulerStats } from '../../src/host/slowdown.js';
import { findFullDisk } from '../instance/home-disk.js';
import { describeOverload, fetchWorkerHealth } from '../worker/worker-client.js';
import type { LinePrinter } from './demo-lines.js';

export interface RequestedProfile {
  readonly profile: ProfileName;
  readonly isUsualProfile?: boolean;
}

/** Estimates the machine's load from the scheduling delay of this process during start-up. */
export function chooseTimingProfile(
  { profile, isUsualProfile = false }: RequestedProfile,
  slowdown = computeSlowdown(readSchedulerStats()),
): { readonly profile: ProfileName; readonly why: string | null } {
  if (!isTooSlowFor(profile, slowdown)) return { profile, why: null };
  const slowdownText = describeSlowdown(slowdown);
  if (profile === 'real')
    return {
      profile,
      why: `${slowdownText}, which is too slow even for --profile real. The lab may fail to start; stop other work first`,
    };
  if (!isUsualProfile)
    return {
      profile,
      why: `${slowdownText}. Keeping --profile fast, but the lab may fail even if no fault is injected; --profile real has longer timeouts`,
    };
  return {
    profile: 'real',
    why: `${slowdownText}. Using --profile real instead, so expect this to take a few minutes`,
  };
}

/** Start-up errors that an overloaded machine can cause. */
const STARTUP_TIMEOUT_CODES = new Set(['MEDIC_LAB_UNHEALTHY', 'MEDIC_PROCESS_NOT_READY']);

/** Mentions the overload in the error if `work` hits a readiness timeout on an overloaded machine. */
export async function withOverloadHint<T>(
  work: Promise<T>,
  slowdown = () => computeSlowdown(readSchedulerStats()),
): Promise<T> {
  try {
    return await work;
  } catch (error) {
    const slower = slowdown();
    if (!(error instanceof MedicError) || !STARTUP_TIMEOUT_CODES.has(error.code) || !isTooSlowFor('fast', slower))
      throw error;
    throw new MedicError(
      error.code,
      `${error.message}; ${describeSlowdown(slower)}`,
      'Stop other work on this machine, or try again later.',
    );
  }
}

const POLL_INTERVAL_MS = 5_000;
/** Number of consecutive busy polls before warning. Start-up alone keeps a small machine busy for a while. */
const BUSY_POLLS_BEFORE_WARNING = 6;

/** Warns when the machine is too busy for reliable checks or the worker falls behind, and on recovery. */
export function warnWhenBusy({ metricsUrl }: { readonly metricsUrl: string }, printLine: LinePrinter): void {
  let times = 0;
  const pollHealth = async () => {
    const health = await fetchWorkerHealth(metricsUrl);
    if (!health) return;
    const overload = describeOverload(health);
    if (!overload && times >= BUSY_POLLS_BEFORE_WARNING)
      printLine('busy', 'the machine is no longer overloaded: all health checks are running again');
    times = overload ? times + 1 : 0;
    if (overload && times === BUSY_POLLS_BEFORE_WARNING) printLine('busy', overload);
  };
  setInterval(() => void pollHealth(), POLL_INTERVAL_MS).unref();
}

/** Prints `MEDIC_DISK_FULL` when the home directory's disk fills up, and another message when it has room again. */
export function warnWhenDiskFull(home: string, printLine: LinePrinter, everyMs = POLL_INTERVAL_MS): () => void {
  let wasFull = false;
  const pollDisk = async () => {
    const full = await findFullDisk(home);
    if (wasFull === (full !== null)) return;
    wasFull = full !== null;
    printLine('disk', full ? formatErrorLine(full) : 'the disk has free space again');
  };
  const timer = setInterval(() => void pollDisk(), everyMs).unref();
  return () => clearInterval(timer);
}
