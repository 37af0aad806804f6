import type { RunRecord } from '../record.js';
import { BOUNDS } from './bounds.js';
import type { Breach } from './facts.js';

/** A service changes worker only just after its old worker has left, or its new one has come. */
export function* checkOwners({ watches, fleetChanges }: RunRecord): Iterable<Breach> {
  for (const [at, { atS, service, worker }] of watches.entries()) {
    const before = watches.slice(0, at).findLast((one) => one.service === service)?.worker;
    const isExplained = fleetChanges.some(
      (change) =>
        change.atS <= atS &&
        atS <= change.atS + BOUNDS.takenOverWithinS &&
        [undefined, before, worker].includes(change.worker),
    );
    if (before && !isExplained) yield { kind: 'moved', atS, text: `${service} moved from ${before} to ${worker}` };
  }
}
