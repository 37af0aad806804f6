import type { CommandClassifier } from '../../src/policy/classifier.js';
import { READ_ONLY_TOOL_CLASSIFIERS } from './tools.js';

/**
 * Classifiers for the TiKV and PD tools, which are either read-only or may only be run manually by an operator.
 * Commands that start and stop nodes are classified by the process manager.
 */
export const TOOL_CLASSIFIERS: readonly CommandClassifier[] = [
  ...READ_ONLY_TOOL_CLASSIFIERS,
  forbidProgram('pd-recover', 'it rewrites the identity of the PD group'),
  forbidProgram('tikv-ctl', 'it changes the data of a store behind its back'),
  forbidProgram('etcdctl', "it writes PD's own storage"),
  forbidProgram('pd-server', 'a PD started by hand can begin a second cluster under the old stores'),
  forbidProgram('tikv-server', 'two processes with the identity of one store corrupt it'),
];

function forbidProgram(program: string, why: string): CommandClassifier {
  return { program, classify: () => ({ kind: 'forbidden', reason: `${why}: a person does that, by hand` }) };
}
