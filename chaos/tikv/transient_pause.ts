import { spawn } from 'node:child_process';
import type { Injection, TargetSelector } from '../protocol.js';
import type { NodeProcessDetail } from './node-process.js';
import type { TikvFault } from './own-lab.js';
import { processPause } from './process_pause.js';

const DEFAULT_PAUSE_SECONDS = 6;
const MIN_PAUSE_SECONDS = 3;
const DURATION_COUNT = 8;

/**
 * Simulates a brief freeze, as caused by a VM snapshot or a debugger. An optional random seed selects a duration of 3
 * to 10 seconds.
 */
export const transientPause: TikvFault<NodeProcessDetail> = {
  ...processPause,
  name: 'transient_pause',
  describe:
    "A store's process is frozen for 6 s (3 to 10 s, at random, if you pass a seed) and then resumes automatically.",
  rightEnd: { kind: 'self-cleared' },
  async inject({ lab, target, record }) {
    const injection = await processPause.inject({
      lab,
      target,
      record: (begun) => {
        record(renameInjection(begun));
        scheduleResume(begun, getPauseSeconds(target));
      },
    });
    return renameInjection(injection);
  },
};

function renameInjection(injection: Injection<NodeProcessDetail>): Injection<NodeProcessDetail> {
  const { name } = transientPause;
  return { ...injection, fault: name, id: injection.id.replace(processPause.name, name) };
}

const getPauseSeconds = (selector: TargetSelector): number =>
  selector.pick === 'seeded' ? MIN_PAUSE_SECONDS + (Math.abs(selector.seed) % DURATION_COUNT) : DEFAULT_PAUSE_SECONDS;

/**
 * Starts a detached process that sends SIGCONT after `seconds`. Call this before freezing the store, so that the store
 * resumes even if the fault injector dies. The PID will not be reused within seconds, and a stray SIGCONT is harmless.
 */
function scheduleResume({ detail: { process: hit } }: Injection<NodeProcessDetail>, seconds: number): void {
  const child = spawn('sh', ['-c', `sleep ${seconds}; kill -CONT ${hit.pid}`], { detached: true, stdio: 'ignore' });
  child.unref();
}
