import type {
  V1Container,
  V1ContainerStatus,
  V1Deployment,
  V1Pod,
  V1PodCondition,
  V1Probe,
} from '@kubernetes/client-node';
import type { ProfileName } from '../../../../src/domain/profile.js';
import { formatCountWithNoun } from '../../../../src/domain/render/format-values.js';
import { toOneLine } from '../../../../src/domain/text/plain-text.js';
import { isProblem } from '../lookup.js';
import type { Pod, PodHealth, PodProblem } from '../state.js';

export interface PodTimings {
  /** Time that Kubernetes gets to start or remove a pod, in addition to the delays that the pod's probes declare. */
  readonly startMs: number;
  /**
   * Time after which a running container counts as stable, and a failure to schedule a pod or pull an image counts as
   * persistent.
   */
  readonly stableMs: number;
}

export const POD_TIMINGS: Readonly<Record<ProfileName, PodTimings>> = {
  real: { startMs: 120_000, stableMs: 60_000 },
  fast: { startMs: 40_000, stableMs: 10_000 },
};

export type PodClock = PodTimings & { readonly nowMs: number };

/** Also accepts a `Date`, which is the client library's type for timestamps. Returns 0 for a missing time. */
export const toMs = (time: Date | string | undefined): number => (time ? new Date(time).getTime() : 0);

/** The kubelet's back-off is at least 10 s, but can look shorter because timestamps are rounded to seconds. */
const MIN_BACK_OFF_MS = 8_000;
/** The kubelet resets a container's restart back-off once the container has run for this long. */
const BACK_OFF_RESET_MS = 600_000;
const MAX_MESSAGE_LENGTH = 300;

export const listContainerSpecs = ({ spec }: V1Pod): readonly V1Container[] => [
  ...(spec?.initContainers ?? []),
  ...(spec?.containers ?? []),
];

export const listContainerStatuses = ({ status }: V1Pod): readonly V1ContainerStatus[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];

export function getPodHealth(pod: V1Pod, clock: PodClock): PodHealth {
  const { nowMs, startMs, stableMs } = clock;
  const { deletionTimestamp, creationTimestamp, finalizers = [] } = pod.metadata ?? {};
  if (deletionTimestamp) {
    if (nowMs - toMs(deletionTimestamp) < startMs) return starting('is being replaced');
    const why = finalizers.length > 0 ? `finalizers ${finalizers.join(', ')}` : `node ${pod.spec?.nodeName}`;
    return { kind: 'stuck', message: `is stuck in Terminating, waiting for ${why}`, isStale: true };
  }
  const isNew = nowMs - toMs(creationTimestamp) < stableMs;
  const scheduled = findCondition(pod, 'PodScheduled');
  if (scheduled?.status === 'False') {
    const message = `cannot be scheduled: ${shorten(scheduled.message ?? scheduled.reason)}`;
    return isNew
      ? { kind: 'starting', message: 'is waiting to be scheduled', hasFailed: true }
      : { kind: 'unschedulable', message };
  }
  const statuses = listContainerStatuses(pod);
  const [problem] = statuses.flatMap((one) => findCrashLoop(pod, one, clock) ?? findStartError(one, isNew) ?? []);
  if (problem) return problem;
  if (findCondition(pod, 'Ready')?.status !== 'True') {
    const health = explainNotReady(pod, clock);
    return health.kind === 'starting' && statuses.some(hasFailedToStart) ? { ...health, hasFailed: true } : health;
  }
  const young = statuses.filter(({ state }) => state?.running && nowMs - toMs(state.running.startedAt) < stableMs);
  return { kind: 'ready', isStable: young.length === 0, hasJustRestarted: young.some((one) => one.restartCount > 0) };
}

/**
 * Detects a container that keeps exiting. Its status cycles through waiting, running and terminated. This function
 * reports the same problem in all three states, because a repair has to be approved again if the problem changes.
 */
function findCrashLoop(pod: V1Pod, status: V1ContainerStatus, { nowMs, stableMs }: PodClock): PodProblem | null {
  const { name, state = {}, lastState, restartCount } = status;
  const exit = state.terminated ?? lastState?.terminated;
  const isInit = pod.status?.initContainerStatuses?.includes(status);
  if (!exit || restartCount < 2 || (isInit && state.terminated?.exitCode === 0)) return null;
  const wasShortRun = toMs(exit.finishedAt) - toMs(exit.startedAt) < BACK_OFF_RESET_MS;
  const startedMs = toMs(state.running?.startedAt);
  // Between creation and start, a container is waiting with no `reason`. If the start fails, the `reason` is
  // RunContainerError.
  const isBetweenRuns = !state.waiting?.reason || state.waiting.reason === 'RunContainerError';
  // After a failed liveness probe, the kubelet often restarts the container at once, without a back-off.
  const isLooping = state.running
    ? nowMs - startedMs < stableMs && (wasShortRun || startedMs - toMs(exit.finishedAt) >= MIN_BACK_OFF_MS)
    : state.waiting?.reason === 'CrashLoopBackOff' || (isBetweenRuns && (wasShortRun || exit.reason === 'StartError'));
  if (!isLooping) return null;
  const restarts = formatCountWithNoun(restartCount, 'restart');
  const who = `${isInit ? 'init ' : ''}container ${name}`;
  const place = { container: name, ...(isInit && { isInit }) };
  if (exit.reason !== 'OOMKilled') {
    const detail = exit.message ? `: ${shorten(exit.message)}` : '';
    const message = `is in CrashLoopBackOff: ${who} exited with code ${exit.exitCode} (${restarts})${detail}`;
    return { kind: 'crash-loop', ...place, message };
  }
  const limit = listContainerSpecs(pod).find((spec) => spec.name === name)?.resources?.limits?.memory;
  const where = limit ? `at its memory limit of ${limit}` : 'while running without a memory limit';
  const message = `is OOMKilled: ${who} was killed ${where} (${restarts})`;
  return { kind: 'out-of-memory', ...place, message };
}

/** Maps the `reason` of a waiting container to the kind of problem and to whether a retry may still succeed. */
const START_ERRORS = new Map<string, readonly [PodProblem['kind'], 'retried' | 'final']>([
  ['ErrImagePull', ['image', 'retried']],
  ['ImagePullBackOff', ['image', 'retried']],
  ['ErrImageNeverPull', ['image', 'final']],
  ['InvalidImageName', ['image', 'final']],
  ['CreateContainerConfigError', ['stuck', 'retried']],
  ['CreateContainerError', ['stuck', 'retried']],
]);

function findStartError({ name, image, state }: V1ContainerStatus, isNew: boolean): PodProblem | null {
  const { reason = '', message } = state?.waiting ?? {};
  const [kind, persistence] = START_ERRORS.get(reason) ?? [];
  if (!kind || (isNew && persistence === 'retried')) return null;
  const what = kind === 'image' ? `cannot get the image ${image}` : `cannot create container ${name}`;
  return { kind, container: name, message: `${what} (${reason}): ${shorten(message)}` };
}

function hasFailedToStart({ ready, state = {}, lastState }: V1ContainerStatus): boolean {
  const reason = state.waiting?.reason ?? '';
  const { exitCode = 0 } = state.terminated ?? lastState?.terminated ?? {};
  return !ready && (exitCode !== 0 || reason === 'CrashLoopBackOff' || START_ERRORS.has(reason));
}

function explainNotReady(pod: V1Pod, { nowMs, startMs }: PodClock): PodHealth {
  const ready = findCondition(pod, 'Ready');
  const unreadySinceMs = toMs(ready?.lastTransitionTime ?? pod.metadata?.creationTimestamp);
  const statuses = pod.status?.containerStatuses ?? [];
  const status = statuses.find((one) => !one.ready);
  if (statuses.length > 0 && !status) {
    const why = shorten(ready?.message ?? `node ${pod.spec?.nodeName} may have stopped reporting`);
    const message = `is not ready, although its containers were last reported as ready: ${why}`;
    return nowMs - unreadySinceMs < startMs ? starting(message) : { kind: 'stuck', message, isStale: true };
  }
  if (!status?.state?.running) {
    const reason = status?.state?.waiting?.reason ?? status?.state?.terminated?.reason ?? pod.status?.phase;
    if (nowMs - unreadySinceMs < startMs) return starting(`is starting (${reason})`);
    const init = pod.status?.initContainerStatuses?.find((one) => one.state?.running && !one.ready)?.name;
    return init
      ? {
          kind: 'stuck',
          container: init,
          isInit: true,
          message: `has not started: init container ${init} is still running`,
        }
      : { kind: 'stuck', message: `has not started (${reason})` };
  }
  const { name } = status;
  const { startupProbe, readinessProbe, livenessProbe } =
    listContainerSpecs(pod).find((one) => one.name === name) ?? {};
  const startedMs = toMs(status.state.running.startedAt);
  const wasReady = unreadySinceMs > startedMs + 1_000;
  const stopMs = 1_000 * (pod.spec?.terminationGracePeriodSeconds ?? 30);
  if (wasReady && livenessProbe && nowMs - unreadySinceMs < getProbeBudgetMs(livenessProbe) + stopMs)
    return starting(`is not ready, and the liveness probe may restart container ${name}`);
  const delayMs = getProbeBudgetMs(startupProbe) + 1_000 * (readinessProbe?.initialDelaySeconds ?? 0);
  if (!wasReady && nowMs - startedMs < startMs + delayMs) return starting('is starting (not ready yet)');
  const probe = status.started === false ? 'startup' : 'readiness';
  return { kind: 'not-ready', container: name, message: `is not ready: container ${name} fails its ${probe} probe` };
}

/** Returns when Kubernetes gave up waiting for a Deployment's rollout, if it has. */
export function findMissedDeadlineMs({ spec, status }: V1Deployment): number | undefined {
  const missed = status?.conditions?.find(({ reason }) => reason === 'ProgressDeadlineExceeded');
  return missed && !spec?.paused ? toMs(missed.lastUpdateTime) : undefined;
}

/** A pod that made its rollout miss the deadline has had its time to start, apart from the delays of its probes. */
export const applyDeadline = (pod: V1Pod, clock: PodClock, missedMs = 0): PodClock =>
  toMs(findCondition(pod, 'Ready')?.lastTransitionTime ?? pod.metadata?.creationTimestamp) < missedMs
    ? { ...clock, startMs: 0 }
    : clock;

/** Returns Kubernetes' reason why a Deployment makes no progress, unless one of its pods shows a better one. */
export function findRolloutBlock(
  { metadata, spec, status }: V1Deployment,
  pods: readonly Pod[],
  clock: PodClock,
): string | null {
  if (status?.observedGeneration !== metadata?.generation) return null;
  const [failure, progress] = ['ReplicaFailure', 'Progressing'].map((type) =>
    status?.conditions?.find((one) => one.type === type),
  );
  if (spec?.paused && pods.length >= (spec.replicas ?? 1)) return null;
  // Under a tight quota, a healthy rollout is refused pods until old ones have gone.
  const idleMs = clock.nowMs - Math.max(toMs(failure?.lastTransitionTime), toMs(progress?.lastUpdateTime));
  const isMoving = idleMs < clock.stableMs || pods.some(({ health }) => health.kind === 'starting');
  const hasGivenUp = progress?.status === 'False';
  if (failure?.reason === 'FailedCreate' && (hasGivenUp || !isMoving))
    return `cannot create pods: ${shorten(failure.message && omitRefusedPod(failure.message))}`;
  if (!hasGivenUp || pods.some(({ health }) => isProblem(health))) return null;
  return `cannot finish its rollout (${progress.reason}): ${shorten(progress.message)}`;
}

/** The API server names each pod that it refuses, although that pod never exists. */
export const omitRefusedPod = (message: string): string =>
  message.replace(/(create Pod \S+ in StatefulSet \S+ failed error: )?pods? "[^"]*" is (forbidden|invalid): /i, '');

/** Returns the longest time until a failing probe makes the kubelet act. */
function getProbeBudgetMs(probe: V1Probe | undefined): number {
  if (!probe) return 0;
  const { initialDelaySeconds = 0, periodSeconds = 10, timeoutSeconds = 1, failureThreshold = 3 } = probe;
  return 1_000 * (initialDelaySeconds + failureThreshold * Math.max(periodSeconds, timeoutSeconds));
}

const findCondition = ({ status }: V1Pod, type: string): V1PodCondition | undefined =>
  status?.conditions?.find((condition) => condition.type === type);

const starting = (message: string): PodHealth => ({ kind: 'starting', message });

const shorten = (text = 'no reason given'): string => toOneLine(text.replace(/\.$/, ''), MAX_MESSAGE_LENGTH);
