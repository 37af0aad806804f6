import { resolve } from 'node:path';
import type { SubjectContexts } from '../../activities/subject-context.js';
import {
  buildProblem,
  buildUnmonitoredProblem,
  detectUnmonitored,
  type SelfProblem,
} from '../../src/domain/monitor/self-monitor.js';
import { describePollingDelay, type Pacer } from '../../src/host/pacer.js';
import { findFullDisk } from '../instance/home-disk.js';
import type { SelfCheck } from './self-monitor.js';
import type { TaskDelays } from './task-delays.js';

export const checkDisk = (home: string): SelfCheck => ({
  about: 'disk',
  scope: 'own',
  find: async () =>
    buildProblem('disk', (await findFullDisk(home)) ? [resolve(home)] : [], {
      title: "the disk with Medic's home directory is full",
      means: 'Tickets stall and new failures may get no ticket. Free some space, and Medic continues by itself.',
    }),
});

export const checkOverload = (pacer: Pacer, delays: Pick<TaskDelays, 'getDelayMs'>): SelfCheck => ({
  about: 'overload',
  scope: 'own',
  find() {
    const delayMs = delays.getDelayMs();
    const tickets = delayMs > 0 && `each step of a ticket waits about ${Math.round(delayMs / 1_000)} s`;
    const late = [tickets, describePollingDelay(pacer)].filter(Boolean).join('; ');
    const means =
      'Open tickets are served first, so new failures may be detected late. Give Medic more CPU, or add a worker.';
    return late ? { about: 'overload', of: ['worker'], text: `Medic is behind: ${late}\n\n${means}` } : null;
  },
});

export const checkSnapshots = (contexts: SubjectContexts, isWatchedHere: (subject: string) => boolean): SelfCheck => ({
  about: 'snapshots',
  scope: 'own',
  find: () =>
    buildProblem(
      'snapshots',
      [...contexts].flatMap(([subject, { listMissingSnapshots }]) =>
        isWatchedHere(subject) ? (listMissingSnapshots?.() ?? []).map((node) => `${subject}/${node}`) : [],
      ),
      {
        title: 'no snapshot can be taken of these healthy nodes',
        means: 'If one fails, Medic may not find what changed on it. Check its host with `medic doctor`.',
      },
    ),
});

/** A longer gap than this between two checks means that the machine was asleep. */
const SLEEP_THRESHOLD_MS = 30_000;

/** @param sampledMs - The time of each service's last sample on this worker, or of the worker's start. */
export function checkOwnPolling(sampledMs: Map<string, number>, now: () => number): SelfCheck {
  let checkedMs = now();
  return {
    about: 'watch',
    scope: 'own',
    find() {
      // No service could be sampled while the machine was asleep, so reset the sample times to avoid a false alarm.
      if (now() - checkedMs > SLEEP_THRESHOLD_MS) for (const subject of sampledMs.keys()) sampledMs.set(subject, now());
      checkedMs = now();
      return detectUnmonitored(sampledMs, now());
    },
  };
}

export const checkFleetPolling = (listUnwatched: () => Promise<readonly string[]>, subjects: number): SelfCheck => ({
  about: 'watch',
  scope: 'fleet',
  find: async () => buildUnmonitoredProblem(await listUnwatched(), subjects),
});

/** Queries Temporal only after a new workflow task failure, or while a workflow is known to be stuck. */
export function checkStuckWorkflows(
  countTaskFailures: () => Promise<number>,
  findStuck: (known: readonly string[]) => Promise<SelfProblem | null>,
): SelfCheck {
  let seen = 0;
  return {
    about: 'workflows',
    scope: 'fleet',
    async find(known) {
      const failed = await countTaskFailures();
      if (failed === seen && !known) return null;
      const found = await findStuck(known?.of ?? []);
      seen = failed;
      return found;
    },
  };
}
