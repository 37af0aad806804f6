import { join } from 'node:path';
import { openChaosJournal } from '../../../chaos/journal.js';
import type { TargetSelector } from '../../../chaos/protocol.js';
import { healInjection, injectFault } from '../../../chaos/run.js';
import type { Lab } from '../../../lab/labd/client.js';
import { MedicError } from '../../../src/domain/errors.js';
import type { SceneFault } from './scenes.js';

/** An applied fault and the means to undo it. */
export interface InjectedFault {
  /** Description of the fault, which names the targeted store. */
  readonly what: string;
  /** Injection time in epoch milliseconds. */
  readonly at: number;
  heal(): Promise<void>;
}

export interface InjectFaultOptions {
  readonly lab: Lab;
  /** The store with the most leaders. */
  readonly busiestStore: string;
  readonly target: TargetSelector;
  readonly folder: string;
}

const noop = async () => {};

/**
 * Ignores the error from trying to restore a Tombstone (permanently removed) store. The error is expected, because a
 * real TiKV cluster also refuses this, with HTTP 410.
 */
function ignoreTombstoneError(error: unknown): void {
  if (!(error instanceof MedicError && error.code === 'MEDIC_CHAOS_TARGET')) throw error;
}

/** Injects a scenario's fault into the simulated cluster. For a restart, resolves once the store has started again. */
export async function injectSceneFault(
  fault: SceneFault,
  { lab, busiestStore, target, folder }: InjectFaultOptions,
): Promise<InjectedFault> {
  const at = Date.now();
  if (fault.kind === 'nothing') return { what: 'no fault', at, heal: noop };
  if (fault.kind === 'restart') {
    await lab.stop(busiestStore);
    await lab.start(busiestStore);
    return { what: `${busiestStore} was stopped with SIGTERM and restarted`, at, heal: noop };
  }
  const journal = openChaosJournal(join(folder, 'chaos'));
  const { injection } = await injectFault({ fault: fault.name, labDir: lab.dir, target, journal });
  return {
    what: `${fault.name} on ${injection.target}`,
    at: Date.parse(injection.at),
    heal: async () => {
      await healInjection({ injection, journal }).catch(ignoreTombstoneError);
    },
  };
}
