import { omitUnavailableLabel } from '../../../src/domain/diagnosis/evidence.js';
import type { Target } from '../../../src/domain/ids.js';
import { isUnavailable, type Reading } from '../../../src/domain/monitor/reading.js';
import type { MissingSource } from '../../../src/subject/sources.js';

export function listIfMissing(
  name: string,
  ...readings: readonly (Reading<unknown> | null | undefined)[]
): MissingSource[] {
  const gaps = readings.flatMap((reading) => (reading && !reading.known ? [reading] : []));
  const gap = gaps.find((one) => !isUnavailable(one)) ?? gaps[0];
  return gap ? [{ name, reason: omitUnavailableLabel(gap.reason), unavailable: isUnavailable(gap) }] : [];
}

const MAX_NAMED_NODES = 3;

/** Like `listIfMissing`, for a source that every node has. The entry names the nodes that lack it. */
export function listIfMissingOnNodes<Node extends { readonly name: Target }>(
  source: string,
  nodes: readonly Node[],
  getReading: (node: Node) => Reading<unknown>,
): MissingSource[] {
  const missing = nodes.filter((node) => !getReading(node).known);
  const names =
    missing.length > MAX_NAMED_NODES ? `${missing.length} nodes` : missing.map(({ name }) => name).join(', ');
  return listIfMissing(`${source} of ${names}`, ...missing.map(getReading));
}
