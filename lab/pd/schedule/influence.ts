import type { RegionReport } from '../model.js';
import { getRegionSizeMib } from './cluster-snapshot.js';
import type { Operator, OperatorDraft } from './operator.js';
import { isFinished, type Step } from './step.js';

/**
 * Expected change in a store's leader count and data size once PD's running scheduling tasks finish (PD:
 * `operator.StoreInfluence`).
 */
export interface Influence {
  readonly leaders: number;
  readonly sizeMib: number;
}

const NO_INFLUENCE: Influence = { leaders: 0, sizeMib: 0 };

/** Tracks how PD's unfinished scheduling tasks will change each store's leader count and data size. */
export class Influences {
  readonly #byStore = new Map<number, Influence>();

  get(storeId: number): Influence {
    return this.#byStore.get(storeId) ?? NO_INFLUENCE;
  }

  /** Adds the changes in leader count and data size that a scheduling task's remaining steps will make. */
  addOperator({ steps, currentStep }: Operator, report: RegionReport): void {
    for (const step of steps.slice(currentStep)) if (!isFinished(step, report)) this.#addStep(step, report);
  }

  addDraft({ steps, report }: OperatorDraft): void {
    for (const step of steps) this.#addStep(step, report);
  }

  #addStep(step: Step, report: RegionReport): void {
    if (step.kind === 'transfer-leader') {
      this.#add(step.from, { leaders: -1, sizeMib: 0 });
      this.#add(step.to, { leaders: 1, sizeMib: 0 });
    }
    if (step.kind === 'add-learner') this.#add(step.storeId, { leaders: 0, sizeMib: getRegionSizeMib(report) });
    if (step.kind === 'remove-peer') this.#add(step.storeId, { leaders: 0, sizeMib: -getRegionSizeMib(report) });
  }

  #add(storeId: number, { leaders, sizeMib }: Influence): void {
    const known = this.get(storeId);
    this.#byStore.set(storeId, { leaders: known.leaders + leaders, sizeMib: known.sizeMib + sizeMib });
  }
}
