import { signalProcess } from '../../lab/labd/process-status.js';
import type { HealResult, Injection } from '../protocol.js';
import {
  cannotHealError,
  describeNodeObservation,
  type NodeProcessDetail,
  observeNode,
  pollNodeUntil,
} from './node-process.js';
import { chooseTargetStore, processFault } from './process-fault.js';

const TIMEOUT_MS = 5_000;

/**
 * Freezes a store's process with SIGSTOP until it is resumed or replaced. The kernel still accepts connections on its
 * ports, but nothing responds. Its peers and PD lose contact with it, while the host still lists the process.
 */
export const processPause = processFault({
  name: 'process_pause',
  describe: "A store's process is frozen with SIGSTOP until it is resumed or replaced.",
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'process-frozen' },
  role: 'store',
  choose: chooseTargetStore,
  signal: 'SIGSTOP',
  done: 'frozen',
  effect: { process: 'stopped', port: 'silent' },
  confirmWithinMs: TIMEOUT_MS,
  overWhen: ['running', 'replaced'],
  heal: resumeProcess,
});

async function resumeProcess(injection: Injection<NodeProcessDetail>): Promise<HealResult> {
  const before = await observeNode(injection);
  if (before.process === 'running' || before.process === 'replaced')
    return { outcome: 'nothing-to-do', seen: describeNodeObservation(injection, before) };
  if (before.process !== 'stopped' || signalProcess(injection.detail.process, 'SIGCONT') === 'gone')
    throw cannotHealError(injection, before);
  const after = await pollNodeUntil(injection, ({ process }) => process === 'running', TIMEOUT_MS);
  return { outcome: 'healed', seen: describeNodeObservation(injection, after) };
}
