import type { CommandClassifier } from '../../src/policy/row.js';
import { READ_ONLY_TOOL_CLASSIFIERS } from './tools.js';

/**
 * Classifiers for the TiKV and PD tools, which are either read-only or may only be run manually by an operator.
 * Commands that start and stop nodes are classified by the process manager.
 */
export const TOOL_CLASSIFIERS: readonly CommandClassifier[] = [
  ...READ_ONLY_TOOL_CLASSIFIERS,
  byHandOnly('pd-recover', 'it rewrites the identity of the PD group'),
  byHandOnly('tikv-ctl', 'it changes the data of a store behind its back'),
  byHandOnly('etcdctl', "it writes PD's own storage"),
  byHandOnly('pd-server', 'a PD started by hand can begin a second cluster under the old stores'),
  byHandOnly('tikv-server', 'two processes with the identity of one store corrupt it'),
];

function byHandOnly(program: string, why: string): CommandClassifier {
  return { program, classify: () => ({ kind: 'forbidden', reason: `${why}: a person does that, by hand` }) };
}
