import { runningEntry } from '../scheduler-entries.js';
import type { Command } from '../state.js';
import { EVICT_SLOW_STORE, heldStore, storeToHold } from './schedulers/slow-store.js';
import type { Survey } from './survey.js';
import type { ScheduleTimes } from './times.js';

const TYPE = 'evict-slow-store';

/**
 * Tracks when a slow store's eviction began, in one leader's memory (PD: `lastSlowStoreCaptureTS`). The evicted store
 * is recorded in the Raft log, so the next leader continues the eviction. That leader does not know the start time, so
 * it ends the eviction as soon as the store recovers.
 */
export class SlowStoreWatch {
  #sinceNs = 0n;

  /** Returns the command that starts or ends an eviction, or `null` if nothing should change. */
  look(survey: Survey, { recoveryMs }: ScheduleTimes): Command | null {
    const entry = runningEntry(survey.scene.state.schedulers, EVICT_SLOW_STORE);
    if (entry === undefined) return null;
    const restMs = entry.recoverySeconds === undefined ? recoveryMs : entry.recoverySeconds * 1_000;
    const heldNs = survey.scene.nowNs - this.#sinceNs;
    const held = heldStore(survey);
    const wanted = storeToHold(survey, { hasRested: heldNs >= BigInt(Math.round(restMs * 1e6)) });
    if (wanted === held) return null;
    this.#sinceNs = wanted === null ? 0n : survey.scene.nowNs;
    return { kind: 'hold-store', type: TYPE, storeIds: wanted === null ? [] : [wanted] };
  }
}
