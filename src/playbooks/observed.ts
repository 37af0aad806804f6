import type { Probe } from '../domain/diagnosis/probe.js';
import { buildFactCall, type Comparison, type Difference, getDifferenceKey } from '../domain/drift/comparison.js';
import type { NodeRecovery } from '../domain/drift/recovery.js';
import { rankDifferences } from '../drift/rank/rank.js';
import { type DifferenceValues, getDifferenceValues, listFaultyValues } from './probed.js';

interface ObservedFault {
  readonly lead: Difference;
  readonly probe: Probe;
  readonly difference: DifferenceValues;
}

/**
 * Chooses what to recognise a fault by: the most suspicious of the things that changed before the node recovered.
 *
 * @param during - The broken node, compared with its earlier healthy state.
 * @returns `null` if nothing tells this fault from another with the same symptom.
 */
export function findObservedFault(
  { node, differences, restarts }: NodeRecovery,
  during: Comparison | null,
): ObservedFault | null {
  const wasHolderStopped = ({ current }: Difference) =>
    restarts.some(({ action, unit }) => action === 'stop' && current === `unit ${unit}`);
  const changed = [...differences, ...(during?.differences.filter(wasHolderStopped) ?? [])];
  const findChange = (one: Difference) => changed.find((other) => getDifferenceKey(other) === getDifferenceKey(one));
  const fault = (during ? rankDifferences(during) : []).map(({ difference }) => difference).find(findChange);
  const lead = fault ? findChange(fault) : changed.length === 1 ? changed[0] : undefined;
  if (!lead) return null;
  const call = buildFactCall(node, lead);
  const faultWhen = { result: 'contains', text: 'differs' } as const;
  const suspected = listFaultyValues(fault ?? lead);
  const faulty = listFaultyValues(lead).filter((value) => suspected.includes(value));
  if (!faulty[0]) return { lead, probe: { call, faultWhen }, difference: getDifferenceValues(lead, []) };
  // The next healthy snapshot may have the old value or the person's new one, so only the faulty value is tested.
  const path = `${call.path}&faulty=${encodeURIComponent(faulty[0])}`;
  return { lead, probe: { call: { ...call, path }, faultWhen }, difference: { current: faulty.join('\n') } };
}
