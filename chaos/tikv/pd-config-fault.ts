import { randomUUID } from 'node:crypto';
import type { LabTopology } from '../../lab/labd/topology.js';
import { MedicError } from '../../src/domain/errors.js';
import { pollUntil } from '../poll-until.js';
import type { Fault, Injection, TargetSelector } from '../protocol.js';
import { openTikvLab, type TikvFault, type TikvLab } from './own-lab.js';
import { type PdRequest, sendPdChange } from './pd-api.js';

/**
 * JSON record of the PD requests that apply a fault and those that roll it back. It has everything needed to heal the
 * fault later.
 */
export interface PdConfigDetail {
  readonly orders: readonly PdRequest[];
  readonly undo: readonly PdRequest[];
  /** PD's ID of the affected store, or `null` for the whole cluster. */
  readonly storeId: number | null;
}

/** State of a fault's PD configuration changes, as reported by PD. */
export interface PdConfigObservation {
  /** True if the fault's configuration changes are still in place. */
  readonly isApplied: boolean;
  /** True if the fault's intended effect is visible. For most faults, the effect is the configuration change itself. */
  readonly hasEffect: boolean;
  readonly description: string;
}

/** A fault that only changes PD's configuration and touches no process. */
export interface PdConfigFaultSpec extends Pick<Fault, 'name' | 'describe' | 'targets' | 'rightEnd' | 'wants'> {
  /**
   * Set if the fault moves region leaders onto the target store. The fault then lasts until the configuration is
   * restored and those leaders have moved away. If omitted, it ends as soon as the configuration is restored.
   */
  readonly moves?: 'leaders';
  plan(lab: TikvLab, selector: TargetSelector): Promise<{ readonly target: string } & PdConfigDetail>;
  observe(topology: LabTopology, injection: Injection<PdConfigDetail>): Promise<PdConfigObservation>;
  readonly confirmWithinMs: number;
}

const POLL_INTERVAL_MS = 200;

export function pdConfigFault(spec: PdConfigFaultSpec): TikvFault<PdConfigDetail> {
  const { name, describe, targets, rightEnd, wants } = spec;
  return {
    name,
    describe,
    targets,
    rightEnd,
    wants,
    supports: async () => ({ supported: true }),

    async inject({ lab, target: selector, record }) {
      const { target, ...detail } = await spec.plan(lab, selector);
      const injection: Injection<PdConfigDetail> = {
        id: `${name}-${randomUUID().slice(0, 8)}`,
        fault: name,
        target,
        labId: lab.labId,
        labDir: lab.lab.dir,
        at: new Date().toISOString(),
        detail,
      };
      record(injection);
      for (const order of detail.orders) await sendPdChange(lab.lab.topology(), order);
      return injection;
    },

    async confirm(injection) {
      const pollOptions = { withinMs: spec.confirmWithinMs, everyMs: POLL_INTERVAL_MS };
      const seen = await pollUntil(
        () => observeFault(spec, injection),
        (now) => now?.hasEffect ?? false,
        pollOptions,
      );
      return { confirmed: seen?.hasEffect ?? false, seen: seen?.description ?? PD_UNREACHABLE_MESSAGE };
    },

    async checkPresence(injection) {
      const seen = await observeFault(spec, injection);
      if (seen === null) return 'unknown';
      return seen.isApplied || (spec.moves === 'leaders' && seen.hasEffect) ? 'present' : 'gone';
    },

    async heal(injection) {
      const seen = await observeFault(spec, injection);
      if (seen === null)
        throw new MedicError('MEDIC_CHAOS_TARGET', `cannot remove the fault: ${PD_UNREACHABLE_MESSAGE}`);
      if (!seen.isApplied) return { outcome: 'nothing-to-do', seen: seen.description };
      const { lab } = await openTikvLab(injection.labDir);
      for (const order of injection.detail.undo) await sendPdChange(lab.topology(), order).catch(ignoreNotFound);
      return { outcome: 'healed', seen: (await observeFault(spec, injection))?.description ?? PD_UNREACHABLE_MESSAGE };
    },
  };
}

const PD_UNREACHABLE_MESSAGE = 'cannot query PD in the lab where the fault was injected';

/**
 * Ignores a 404 from a rollback request, because that change may already have been rolled back. The caller then queries
 * PD for the actual state.
 */
function ignoreNotFound(error: unknown): void {
  if (!(error instanceof MedicError) || !/ with 404 /.test(error.message)) throw error;
}

async function observeFault(
  spec: PdConfigFaultSpec,
  injection: Injection<PdConfigDetail>,
): Promise<PdConfigObservation | null> {
  try {
    const own = await openTikvLab(injection.labDir);
    return own.labId === injection.labId ? await spec.observe(own.lab.topology(), injection) : null;
  } catch (error) {
    if (error instanceof MedicError) return null;
    throw error;
  }
}
