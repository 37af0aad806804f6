import { type Checkouts, type Figures, pairFigures } from './figures.js';
import { serveScriptedModel } from './scripted-model.js';
import { repairStore } from './store-script.js';
import { flattenResults, type Programs, roundToHundredths, runTrials, type Trial, type TrialResult } from './trials.js';

const REPAIR_TRIALS: readonly Trial[] = [
  { name: 'partition', fault: 'network_partition', store: 'tikv-2' },
  { name: 'badOption', fault: 'bad_option', store: 'tikv-0' },
  { name: 'killed', fault: 'node_kill', store: 'tikv-1' },
];

/**
 * Times three repairs by a scripted model, and their sums. The model answers at once, so work that Medic would do while
 * a real model thinks is counted in full.
 */
export async function measureRepair(checkouts: Checkouts, programs: Programs): Promise<Figures> {
  const baseline = await measureCheckout(checkouts.baseline, programs);
  return pairFigures({ baseline, current: await measureCheckout(checkouts.current, programs) }, roundToHundredths);
}

async function measureCheckout(checkout: string, programs: Programs): Promise<Record<string, number>> {
  const model = await serveScriptedModel(repairStore);
  const results = await runTrials({ checkout, programs, modelUrl: model.url }, REPAIR_TRIALS).finally(model.close);
  const describeRequests = ({ ticket, openedMs, endedMs }: TrialResult) => {
    const own = model.requests.filter((one) => one.ticket === ticket && one.atMs >= openedMs && one.atMs <= endedMs);
    return { ticketToFirstRequestSeconds: ((own[0]?.atMs ?? Number.NaN) - openedMs) / 1_000, requests: own.length };
  };
  const sum = (get: (result: TrialResult) => number) => results.reduce((total, one) => total + get(one), 0);
  return {
    ticketToFirstRequestSeconds: sum((one) => describeRequests(one).ticketToFirstRequestSeconds),
    faultToResolvedSeconds: sum(({ figures }) => figures.faultToResolvedSeconds),
    ...flattenResults(results, describeRequests),
  };
}
