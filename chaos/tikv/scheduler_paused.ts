import { readPd } from './pd-api.js';
import { pdConfigFault } from './pd-config-fault.js';

const SCHEDULER = 'balance-leader-scheduler';
const PAUSE_SECONDS = 3_600;

/**
 * Simulates a data import tool that pauses a PD scheduler and never resumes it. The pause is stored only in the PD
 * leader's memory.
 */
export const schedulerPaused = pdConfigFault({
  name: 'scheduler_paused',
  describe: "PD's balance-leader scheduler is paused for an hour and not resumed.",
  targets: 'pd',
  rightEnd: { kind: 'repaired', cause: 'scheduling-stopped/cluster' },
  confirmWithinMs: 3_000,
  plan: async () => ({
    target: SCHEDULER,
    orders: [{ method: 'POST', path: `/schedulers/${SCHEDULER}`, body: { delay: PAUSE_SECONDS } }],
    undo: [{ method: 'POST', path: `/schedulers/${SCHEDULER}`, body: { delay: 0 } }],
    storeId: null,
  }),
  observe: async (topology) => {
    const paused = await readPd<readonly string[] | null>(topology, '/schedulers?status=paused');
    const isPresent = paused?.includes(SCHEDULER) ?? false;
    return {
      isApplied: isPresent,
      hasEffect: isPresent,
      description: `paused PD schedulers: ${paused?.join(', ') || 'none'}`,
    };
  },
});
