import { formatGoDuration, formatGoTime } from '../go-format.js';
import { encodeKinds } from './kind.js';
import { type Operator, STATUSES } from './operator.js';
import { formatStep } from './step-text.js';

/** Status names that PD shows in `GET /operators/{region}`, where they differ from the internal names. */
const STATUS_DISPLAY_NAMES: Readonly<Partial<Record<Operator['status'], string>>> = { STARTED: 'RUNNING' };

/**
 * Formats an operator as `GET /operators` lists it. `startedNs` is the start time of the PD process, from which Go
 * measures the monotonic clock reading (`m=`) in timestamps.
 */
export function formatOperator(operator: Operator, startedNs: bigint): string {
  const { desc, brief, kinds, regionId, epoch, createdNs, currentStep, sizeMib, steps, timeoutMs, status } = operator;
  const at = formatMonotonicTime(createdNs, startedNs);
  const parts = [
    `kind:${kinds.join(',')}`,
    `region:${regionId}(${epoch.version}, ${epoch.confVer})`,
    `createAt:${at}`,
    `startAt:${at}`,
    `currentStep:${currentStep}`,
    `size:${sizeMib}`,
    `steps:[${steps.map((step, index) => `${index}:{${formatStep(step)}}`).join(', ')}]`,
    `timeout:[${formatDurationMs(sum(timeoutMs))}]`,
  ];
  const end = status === 'SUCCESS' ? ' finished' : status === 'TIMEOUT' ? ' timeout' : '';
  return `${desc} {${brief}} (${parts.join(', ')})${end}`;
}

/** Formats an operator as `GET /operators/{region}` shows it. That route also shows operators that ended recently. */
export function formatOperatorStatus(operator: Operator, startedNs: bigint): string {
  const { status } = operator;
  return `status: ${STATUS_DISPLAY_NAMES[status] ?? status}, operator: ${formatOperator(operator, startedNs)}`;
}

/** Formats a finished operator as `GET /operators/records` lists it. */
export function formatOperatorRecord(operator: Operator, startedNs: bigint): string {
  const endedNs = operator.endedNs ?? operator.createdNs;
  const end = `finishAt:${formatMonotonicTime(endedNs, startedNs)}, duration:${formatGoDuration(endedNs - operator.createdNs)}`;
  return `${formatOperator(operator, startedNs)} (${end})`;
}

/** Converts an operator to the form used by `GET /operators?object=1`, where kind and status are numbers. */
export function toOperatorObject({ desc, brief, regionId, epoch, kinds, timeoutMs, status }: Operator): object {
  return {
    desc,
    brief,
    region_id: regionId,
    region_epoch: { conf_ver: epoch.confVer, version: epoch.version },
    kind: encodeKinds(kinds),
    timeout: formatDurationMs(sum(timeoutMs)),
    status: STATUSES.indexOf(status),
  };
}

/** Formats a time as Go's `time.Time.String` does, including the monotonic clock reading. */
function formatMonotonicTime(ns: bigint, startedNs: bigint): string {
  const text = formatGoTime(ns).replace('T', ' ').replace(/Z$/, ' +0000 UTC');
  const since = ns - startedNs;
  return `${text} m=+${since / 1_000_000_000n}.${(since % 1_000_000_000n).toString().padStart(9, '0')}`;
}

function formatDurationMs(ms: number): string {
  return formatGoDuration(BigInt(Math.round(ms * 1e6)));
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
