import { signalProcess } from '../../lab/labd/process-status.js';
import type { NodeReport } from '../../lab/labd/report.js';
import { MedicError } from '../../src/domain/errors.js';
import type { Fault, HealResult, Injection, TargetSelector } from '../protocol.js';
import { leadersByStore } from './leaders.js';
import {
  buildNodeInjection,
  describeNodeObservation,
  type NodeObservation,
  type NodeProcessDetail,
  observeNode,
  pollNodeUntil,
  supportsProcesses,
} from './node-process.js';
import type { TikvFault, TikvLab } from './own-lab.js';
import { chooseStore } from './target.js';

/** A fault that sends one signal to one node's process. */
export interface ProcessFaultSpec extends Pick<Fault, 'name' | 'describe' | 'targets' | 'rightEnd'> {
  readonly role: NodeReport['role'];
  /**
   * Chooses the target node.
   *
   * @throws MedicError `MEDIC_CHAOS_TARGET` if the target selector cannot be satisfied.
   */
  choose(lab: TikvLab, selector: TargetSelector): Promise<NodeReport>;
  readonly signal: NodeJS.Signals;
  /** Prevents the service manager from restarting the process. */
  readonly staysDown?: true;
  /** Word that describes the signal's effect in messages, such as `killed`. */
  readonly done: string;
  /** Expected observation once the fault has taken effect. */
  readonly effect: NodeObservation;
  readonly confirmWithinMs: number;
  /** Process states in which the fault counts as gone, provided that the node responds. */
  readonly overWhen: readonly NodeObservation['process'][];
  heal(injection: Injection<NodeProcessDetail>): Promise<HealResult>;
}

export function processFault(spec: ProcessFaultSpec): TikvFault<NodeProcessDetail> {
  const { name, describe, targets, rightEnd, role, effect } = spec;
  const isPresent = ({ process, port }: NodeObservation) => process === effect.process && port === effect.port;
  return {
    name,
    describe,
    targets,
    rightEnd,
    supports: (lab) => supportsProcesses(lab, role),

    async inject({ lab, target, record }) {
      const node = await spec.choose(lab, target);
      const injection = buildNodeInjection(name, node, lab);
      record(injection);
      if (spec.staysDown) await lab.lab.disableRestarts(node.name);
      if (signalProcess(injection.detail.process, spec.signal) === 'sent') return injection;
      throw new MedicError('MEDIC_CHAOS_TARGET', `${node.name} exited before it could be ${spec.done}`);
    },

    async confirm(injection) {
      const seen = await pollNodeUntil(injection, isPresent, spec.confirmWithinMs);
      return { confirmed: isPresent(seen), seen: describeNodeObservation(injection, seen) };
    },

    async checkPresence(injection) {
      const { process, port } = await observeNode(injection);
      if (process === 'unknown') return 'unknown';
      return spec.overWhen.includes(process) && port === 'answers' ? 'gone' : 'present';
    },

    heal: spec.heal,
  };
}

/** Chooses a running store: a named one, a seeded random one, or the one with the most region leaders. */
export const chooseTargetStore = async ({ lab }: TikvLab, selector: TargetSelector): Promise<NodeReport> =>
  chooseStore({ selector, nodes: await lab.ps(), leaders: () => leadersByStore(lab.topology()) });
