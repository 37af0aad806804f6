import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { EvidenceId, Target } from '../../../src/domain/ids.js';
import type { Facts } from '../../../src/subject/protocol.js';
import type { LogEnd, ProcessAnswer, ProcessManager } from './manager.js';
import type { ProcessStatus } from './status.js';

/** A fact from a look, with the evidence to cite; `value` null: not asked, or the answer did not tell. */
export interface Told<T> {
  readonly value: T | null;
  readonly id: EvidenceId | null;
  /** Why there is no value, in words. */
  readonly why: string;
}

/** The host's word on the process of one node. */
export function toldStatus<P>(facts: Facts<P>, manager: ProcessManager, question: ShellCall): Told<ProcessStatus> {
  const { value, ...asked } = toldByHost(facts, manager, question);
  if (value?.kind !== 'status') return { ...asked, value: null };
  const { status } = value;
  if (typeof status === 'string') return { ...asked, value: null, why: `the host gave no answer (${status})` };
  return { ...asked, value: status };
}

/** What the one host of all nodes says of them when it is asked. */
export function toldStatuses<P>(
  facts: Facts<P>,
  manager: ProcessManager,
  question: ShellCall,
): Told<ReadonlyMap<Target, ProcessStatus>> {
  const { value, ...asked } = toldByHost(facts, manager, question);
  if (value?.kind !== 'statuses') return { ...asked, value: null };
  const known = [...value.statuses].flatMap(([node, status]) =>
    typeof status === 'string' ? [] : [[node, status] as const],
  );
  return { ...asked, value: new Map(known) };
}

/** The end of a node's log. */
export function toldLog<P>(facts: Facts<P>, manager: ProcessManager, question: ShellCall): Told<LogEnd> {
  const { value, id } = toldByHost(facts, manager, question);
  return value?.kind === 'log' ? { value: value.end, id, why: '' } : { value: null, id: null, why: 'there is no log' };
}

/** Some versions of systemd tell what they know and end with 1 all the same, as they do not know all that is asked. */
function toldByHost<P>(facts: Facts<P>, manager: ProcessManager, question: ShellCall): Told<ProcessAnswer> {
  const answer = facts.answer(question);
  if (!answer) return { value: null, id: null, why: 'the host was not asked yet' };
  const { id, exit, failure } = answer.evidence;
  const value = exit === null ? null : manager.read(question, answer.body);
  const isTold = value !== null && (exit === 0 || value.kind !== 'log');
  if (isTold) return { value, id, why: '' };
  const why =
    exit === 0 ? 'the answer of the host is not understood' : `the host gave no answer (${failure ?? `exit ${exit}`})`;
  return { value: null, id, why };
}
