import type { RegionReport } from '../model.js';
import type { OperatorKind } from './kind.js';
import { getConfVerIncrease, isFinished, type Step } from './step.js';
import { stepTimeoutMs } from './times.js';

/** A proposed operator (a PD scheduling task) for one region, created by a scheduler, a region checker or a user. */
export interface OperatorDraft {
  /** PD's name for the origin of the operator, such as `balance-leader-scheduler` or `admin-move-peer`. */
  readonly desc: string;
  readonly brief: string;
  readonly kinds: readonly OperatorKind[];
  /** The region's state when the draft was created. */
  readonly report: RegionReport;
  readonly steps: readonly Step[];
  readonly priority: Priority;
}

/**
 * Operator priority, where `admin` outranks `repair` and `repair` outranks `balance`. A new operator replaces the one
 * running on the same region if the new one has a higher priority.
 */
export type Priority = 'balance' | 'repair' | 'admin';

/** Operator statuses, in the order in which PD's API numbers them. */
export const STATUSES = ['CREATED', 'STARTED', 'SUCCESS', 'CANCEL', 'REPLACE', 'EXPIRED', 'TIMEOUT'] as const;
export type Status = (typeof STATUSES)[number];

/** A sequence of steps being executed on one region (PD: `operator.Operator`). */
export interface Operator {
  readonly desc: string;
  readonly brief: string;
  readonly kinds: readonly OperatorKind[];
  readonly priority: Priority;
  readonly regionId: number;
  readonly epoch: RegionReport['region']['epoch'];
  readonly sizeMib: number;
  readonly steps: readonly Step[];
  readonly timeoutMs: readonly number[];
  /** Number of finished steps. */
  readonly currentStep: number;
  readonly createdNs: bigint;
  readonly stepStartedNs: bigint;
  readonly status: Status;
  readonly endedNs: bigint | null;
  /** Reason why the operator was cancelled or replaced. */
  readonly reason: string | null;
}

/** Returns the numeric rank of an operator's {@link Priority}. */
export function getPriorityRank({ priority }: Pick<OperatorDraft, 'priority'>): number {
  return ['balance', 'repair', 'admin'].indexOf(priority);
}

export function startOperator(
  draft: OperatorDraft,
  { nowNs, secondMs }: { nowNs: bigint; secondMs: number },
): Operator {
  const { desc, brief, kinds, priority, report, steps } = draft;
  const sizeMib = report.approximateSize;
  return {
    desc,
    brief,
    kinds,
    priority,
    steps,
    sizeMib,
    regionId: report.region.id,
    epoch: report.region.epoch,
    timeoutMs: steps.map((step) => stepTimeoutMs(step, { sizeMib, secondMs })),
    currentStep: 0,
    createdNs: nowNs,
    stepStartedNs: nowNs,
    status: 'STARTED',
    endedNs: null,
    reason: null,
  };
}

/**
 * Advances an operator past the steps that the region report shows as finished. The operator ends after its last step,
 * or when a step times out.
 */
export function advanceOperator(operator: Operator, report: RegionReport, nowNs: bigint): Operator {
  if (operator.status !== 'STARTED') return operator;
  const done = operator.steps.slice(operator.currentStep).findIndex((step) => !isFinished(step, report));
  const currentStep = done === -1 ? operator.steps.length : operator.currentStep + done;
  const stepStartedNs = currentStep === operator.currentStep ? operator.stepStartedNs : nowNs;
  const next = { ...operator, currentStep, stepStartedNs };
  if (currentStep === operator.steps.length) return endOperator(next, { status: 'SUCCESS', nowNs });
  const timeoutMs = operator.timeoutMs[currentStep] ?? 0;
  const late = nowNs - stepStartedNs > BigInt(Math.round(timeoutMs * 1e6));
  return late ? endOperator(next, { status: 'TIMEOUT', nowNs }) : next;
}

/** Returns a copy of the operator marked as ended. */
export function endOperator(
  operator: Operator,
  {
    status,
    nowNs,
    reason = null,
  }: { readonly status: Status; readonly nowNs: bigint; readonly reason?: string | null },
): Operator {
  return { ...operator, status, endedNs: nowNs, reason };
}

/** Returns the next step to execute, or `undefined` if all steps are finished. */
export function getCurrentStep({ steps, currentStep }: Operator): Step | undefined {
  return steps[currentStep];
}

/**
 * Checks whether something other than this scheduling task changed the region: either the epoch's `version` changed, or
 * `conf_ver` grew by more than the task's own steps account for.
 */
export function isOperatorStale(operator: Operator, report: RegionReport): boolean {
  const { confVer, version } = report.region.epoch;
  const reached = operator.steps.slice(0, operator.currentStep + 1);
  const explained = reached.reduce((sum, step) => sum + getConfVerIncrease(step, report), 0);
  return version !== operator.epoch.version || confVer - operator.epoch.confVer > explained;
}
