import { UNSUPPORTED_WITHOUT_HOSTS } from './host-fault.js';
import type { TikvFault } from './own-lab.js';
import { readPd } from './pd-api.js';
import { type PdConfigDetail, pdConfigFault } from './pd-config-fault.js';

const haltSchedulingRequest = (value: 'true' | 'false') => ({
  method: 'POST' as const,
  path: '/config/schedule',
  body: { 'halt-scheduling': value },
});

const haltFault = pdConfigFault({
  name: 'scheduling_halted',
  describe: 'All PD scheduling is halted, as during data recovery, and not resumed. Requires --machines.',
  targets: 'pd',
  rightEnd: { kind: 'repaired', cause: 'scheduling-stopped/cluster' },
  confirmWithinMs: 3_000,
  plan: async () => ({
    target: 'halt-scheduling',
    orders: [haltSchedulingRequest('true')],
    undo: [haltSchedulingRequest('false')],
    storeId: null,
  }),
  observe: async (topology) => {
    const { 'halt-scheduling': value = 'false' } = await readPd<Record<string, unknown>>(topology, '/config/schedule');
    const isPresent = String(value) === 'true';
    return { isApplied: isPresent, hasEffect: isPresent, description: `PD's halt-scheduling is ${String(value)}` };
  },
});

/**
 * Halts PD scheduling. Requires a test cluster started with `--machines`, because the repair is a playbook that runs on
 * the PD host.
 */
export const schedulingHalted: TikvFault<PdConfigDetail> = {
  ...haltFault,
  supports: async ({ lab }) => (lab.hosts ? { supported: true } : UNSUPPORTED_WITHOUT_HOSTS),
};
