import type { CommandClassifier } from '../../src/policy/classifier.js';
import { READ_ONLY_TOOL_CLASSIFIERS } from './tools.js';

/**
 * Classifiers for the TiKV and PD command-line tools. Each of their commands is either read-only or reserved for a
 * person to run manually. Commands that start and stop nodes are classified by the process manager.
 */
export const TOOL_CLASSIFIERS: readonly CommandClassifier[] = [
  ...READ_ONLY_TOOL_CLASSIFIERS,
  forbidProgram('pd-recover', 'the command rewrites the identity of the PD cluster'),
  forbidProgram('tikv-ctl', "the command modifies a store's data directly"),
  forbidProgram('etcdctl', "the command writes directly to PD's storage"),
  forbidProgram('pd-server', 'a manually started PD can bootstrap a second cluster for the existing stores'),
  forbidProgram('tikv-server', 'two processes with the same store identity corrupt the store'),
];

function forbidProgram(program: string, why: string): CommandClassifier {
  return {
    program,
    classify: () => ({ kind: 'forbidden', reason: `${why}, so Medic never runs this program` }),
  };
}
