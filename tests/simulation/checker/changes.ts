import type { RunRecord } from '../record.js';
import type { Breach } from './facts.js';

/** No release or restart is in the change log twice, whichever workers saw it. */
export function* checkChanges({ changes, endS }: RunRecord): Iterable<Breach> {
  const seen = new Set<string>();
  for (const { kind, service, host, at, revision = '' } of changes) {
    if (kind !== 'release' && kind !== 'restart') continue;
    const text = `the ${kind} ${revision} of ${service} on ${host} at ${at}`;
    if (seen.has(text)) yield { kind: 'twice', atS: endS, text };
    seen.add(text);
  }
}
