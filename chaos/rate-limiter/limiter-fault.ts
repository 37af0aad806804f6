import { randomUUID } from 'node:crypto';
import type { LimiterLab } from '../../lab/limiter/client.js';
import { MedicError } from '../../src/domain/errors.js';
import { pollUntil } from '../poll-until.js';
import type { Fault, Injection, TargetSelector } from '../protocol.js';
import { openLimiterLab, type VerifiedLimiterLab } from './own-lab.js';

/** An observation of whether a fault is present, with a description of what was seen. */
export interface FaultObservation {
  readonly isPresent: boolean;
  readonly description: string;
}

/** Defines a rate limiter fault: how to choose its target, and how to apply, detect and undo it. */
export interface LimiterFaultSpec<Detail> extends Pick<Fault, 'name' | 'describe' | 'targets' | 'rightEnd'> {
  /**
   * Chooses the target and collects the data needed to undo the fault. Throws `MEDIC_CHAOS_TARGET` if there is no
   * suitable target.
   */
  plan(lab: LimiterLab, selector: TargetSelector): Promise<{ readonly target: string; readonly detail: Detail }>;
  apply(lab: LimiterLab, injection: Injection<Detail>): Promise<unknown>;
  observe(lab: LimiterLab, injection: Injection<Detail>): Promise<FaultObservation>;
  undo(lab: LimiterLab, injection: Injection<Detail>): Promise<unknown>;
}

const CONFIRM_TIMEOUT_MS = 15_000;
const POLL_INTERVAL_MS = 100;

export function limiterFault<Detail>(spec: LimiterFaultSpec<Detail>): Fault<Detail, LimiterLab> {
  const { name, describe, targets, rightEnd } = spec;
  const observeUntil = async (injection: Injection<Detail>, isPresent: boolean): Promise<FaultObservation> => {
    const { lab } = await openInjectedLab(injection);
    const observeFault = () => spec.observe(lab, injection);
    return pollUntil(observeFault, (seen) => seen.isPresent === isPresent, {
      withinMs: CONFIRM_TIMEOUT_MS,
      everyMs: POLL_INTERVAL_MS,
    });
  };
  return {
    name,
    describe,
    targets,
    rightEnd,
    supports: async () => ({ supported: true }),

    async inject({ lab: { lab, labId }, target: selector, record }) {
      const { target, detail } = await spec.plan(lab, selector);
      const id = `${name}-${randomUUID().slice(0, 8)}`;
      const at = new Date().toISOString();
      const injection: Injection<Detail> = { id, fault: name, target, labId, labDir: lab.dir, at, detail };
      record(injection);
      await spec.apply(lab, injection);
      return injection;
    },

    async confirm(injection) {
      const { isPresent, description } = await observeUntil(injection, true);
      return { confirmed: isPresent, seen: description };
    },

    async checkPresence(injection) {
      try {
        const { lab } = await openInjectedLab(injection);
        return (await spec.observe(lab, injection)).isPresent ? 'present' : 'gone';
      } catch {
        return 'unknown';
      }
    },

    async heal(injection) {
      const { lab } = await openInjectedLab(injection);
      const before = await spec.observe(lab, injection);
      if (!before.isPresent) return { outcome: 'nothing-to-do', seen: before.description };
      await spec.undo(lab, injection);
      return { outcome: 'healed', seen: (await observeUntil(injection, false)).description };
    },
  };
}

async function openInjectedLab({ labDir, labId }: Injection): Promise<VerifiedLimiterLab> {
  const own = await openLimiterLab(labDir);
  if (own.labId === labId) return own;
  throw new MedicError('MEDIC_CHAOS_NOT_OURS', `the lab in ${labDir} has been replaced since the fault was injected`);
}
