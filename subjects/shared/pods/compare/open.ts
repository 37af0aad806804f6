import { notAvailable } from '../../../../src/domain/diagnosis/evidence.js';
import type { HttpCall } from '../../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../../src/domain/ids.js';
import { contributeDiff, DIFF_USAGE, parseDiffPath } from '../../../../src/drift/diff-api.js';
import { listFailingTargets } from '../../../../src/drift/snapshot/keeper.js';
import type { ObjectStore } from '../../../../src/evidence/object-store.js';
import { KubernetesError } from '../../../../src/kubernetes/objects.js';
import { attach } from '../../../../src/subject/attach.js';
import { type HttpResult, noResponse } from '../../../../src/subject/observer.js';
import type { OpenDeps, OpenSubject } from '../../../../src/subject/type.js';
import { findPod, findWorkload, formatWorkload, listTargets, listWorkloads } from '../lookup.js';
import type { WithPods } from '../state.js';
import { answerDiff } from './answer.js';
import { type KeeperDeps, ObjectKeeper } from './keeper.js';
import { watchRecoveries } from './recovery.js';

interface Deps extends KeeperDeps, Pick<OpenDeps, 'warn'> {
  readonly objects?: ObjectStore;
}

const MAX_STATE_AGE_MS = 15_000;

/** Takes snapshots of a service's healthy workloads during monitoring, and answers the diff API from them. */
export function addComparison(open: OpenSubject, deps: Deps): OpenSubject {
  const { memory, now, objects } = deps;
  const keepers = new Map<string, ObjectKeeper>();
  const running = new Set<Promise<unknown>>();
  let last: { readonly state: WithPods; readonly atMs: number } | undefined;

  const readState = async (signal?: AbortSignal): Promise<WithPods> =>
    last && now() - last.atMs <= MAX_STATE_AGE_MS
      ? last.state
      : ((await open.observer.observe('vitals', signal)) as WithPods);

  /** A workload that has been deleted is known only from its snapshot. */
  function findCompared(state: WithPods, target: Target): string | undefined {
    const found = findWorkload(state, target);
    if (found) return formatWorkload(found);
    const { snapshots } = memory.current();
    const names = state.kubernetes.workloads.known ? listWorkloads(state).map(formatWorkload) : Object.keys(snapshots);
    return (
      names.find((name) => name === target) ??
      names.sort((a, b) => b.length - a.length).find((name) => `${target}-`.startsWith(`${name.split('/')[1]}-`)) ??
      names.find((name) => Object.hasOwn(snapshots[name]?.objects ?? {}, target))
    );
  }

  async function answer({ path }: HttpCall, signal?: AbortSignal): Promise<HttpResult> {
    const request = parseDiffPath(path);
    if (!request) return noResponse(DIFF_USAGE);
    const [state] = await Promise.all([readState(signal), memory.reload()]);
    const workload = findCompared(state, request.node);
    if (workload) return answerDiff(deps, { ...request, workload, pod: findPod(state, request.node)?.pod, signal });
    const { workloads } = state.kubernetes;
    if (!workloads.known) return noResponse(workloads.reason);
    return { ...noResponse(''), ...notAvailable(`${request.node} is not a pod or workload of this service`) };
  }

  const readWorkloads = async () => listWorkloads(await readState());
  return attach(open, {
    contribution: contributeDiff(),
    recoveries: objects && watchRecoveries({ ...deps, objects, service: open.subject.name, readWorkloads }),
    async observe(tier, ...rest) {
      const state = (await open.observer.observe(tier, ...rest)) as WithPods;
      last = { state, atMs: now() };
      return tier === 'placement' ? { ...state, hasDiffApi: true } : state;
    },
    onSample(state, results) {
      open.onSample?.(state, results);
      const workloads = listWorkloads(state as WithPods);
      const failing = [...listFailingTargets(results)];
      for (const workload of workloads) {
        const name = formatWorkload(workload);
        const keeper = keepers.get(name) ?? new ObjectKeeper(deps);
        keepers.set(name, keeper);
        const others = new Set(workloads.flatMap((one) => (one === workload ? [] : one.pods.flatMap(listTargets))));
        const passesChecks =
          !workload.services?.some(({ problem }) => problem) && failing.every((target) => others.has(target ?? ''));
        const task: Promise<unknown> = keeper
          .onSample(workload, passesChecks)
          // The monitor reports an API server that cannot be read.
          .catch((error) => error instanceof KubernetesError || deps.warn(`no snapshot of ${name}: ${error}`))
          .finally(() => running.delete(task));
        running.add(task);
      }
    },
    answer: (call, signal) => answer(call, signal).catch((error: Error) => noResponse(error.message)),
    close: () => Promise.all(running),
  });
}
