import { isAlive, type ProcessIdentity, signalProcess } from '../../lab/labd/process-status.js';
import type { LimiterLab } from '../../lab/limiter/client.js';
import { fetchLimiterStatus } from '../../lab/limiter/requests.js';
import { MedicError } from '../../src/domain/errors.js';
import type { Fault } from '../protocol.js';
import { type FaultObservation, limiterFault } from './limiter-fault.js';
import { runRedisCommand } from './own-lab.js';
import { chooseNode } from './target.js';

interface ProcessFaultSpec extends Pick<Fault, 'name' | 'describe' | 'rightEnd'> {
  readonly role: 'limiter' | 'redis';
  readonly signal: 'SIGKILL' | 'SIGSTOP';
}

/** Builds a fault that sends one signal to a node's process. The fault counts as gone once the node responds again. */
const processFault = ({ role, signal, ...spec }: ProcessFaultSpec) =>
  limiterFault<ProcessIdentity>({
    ...spec,
    targets: role,
    async plan(lab, selector) {
      const target = await chooseNode(lab, role, selector);
      const { pid, processStart } = await lab.inspect(target);
      if (pid === null || processStart === null)
        throw new MedicError('MEDIC_CHAOS_TARGET', `the lab daemon (labd) reports no process for ${target}`);
      return { target, detail: { pid, start: processStart } };
    },
    apply: async (_, { detail }) => signalProcess(detail, signal),
    observe: (lab, { target }) => observeNode(lab, target),
    undo: (lab, { target }) => (signal === 'SIGKILL' ? lab.start(target) : lab.unpause(target)),
  });

async function observeNode(lab: LimiterLab, target: string): Promise<FaultObservation> {
  const { state, pid, processStart: start } = await lab.inspect(target);
  // Check the process directly, because the lab daemon (labd) notices an exit slightly later than the kernel.
  if (pid !== null && start !== null && !isAlive({ pid, start }))
    return { isPresent: true, description: `${target} is dead` };
  if (state !== 'running')
    return { isPresent: true, description: `${target} is ${state === 'exited' ? 'dead' : 'frozen'}` };
  const doesAnswer = await isResponding(lab, target);
  return {
    isPresent: !doesAnswer,
    description: `${target} is running ${doesAnswer ? 'and responding' : 'but not responding'}`,
  };
}

async function isResponding(lab: LimiterLab, target: string): Promise<boolean> {
  const node = lab.topology().nodes.find(({ name }) => name === target);
  if (node?.role === 'limiter') return (await fetchLimiterStatus(node)) !== null;
  return runRedisCommand(lab, target, 'PING').then(
    ([answer]) => answer === 'PONG',
    () => false,
  );
}

export const limiterKill = processFault({
  name: 'limiter_kill',
  describe: 'A limiter node is killed with SIGKILL and stays down until it is restarted.',
  rightEnd: { kind: 'repaired', cause: 'process-dead' },
  role: 'limiter',
  signal: 'SIGKILL',
});

export const limiterPause = processFault({
  name: 'limiter_pause',
  describe: 'A limiter node is frozen with SIGSTOP until it is resumed.',
  rightEnd: { kind: 'repaired', cause: 'process-frozen' },
  role: 'limiter',
  signal: 'SIGSTOP',
});

export const redisKill = processFault({
  name: 'redis_kill',
  describe:
    'The Redis primary, which has no persistence, is killed. The primary must not restart until a replica has taken over.',
  rightEnd: { kind: 'repaired', cause: 'process-dead' },
  role: 'redis',
  signal: 'SIGKILL',
});

export const redisPause = processFault({
  name: 'redis_pause',
  describe: 'The Redis primary is frozen with SIGSTOP; a replica takes over.',
  rightEnd: { kind: 'repaired', cause: 'process-frozen' },
  role: 'redis',
  signal: 'SIGSTOP',
});
