import { randomUUID } from 'node:crypto';
import type { Fault } from './protocol.js';

/** The control case, which injects no fault. Anything that is detected in this case is a false positive. */
export const none: Fault<Record<string, never>> = {
  name: 'none',
  describe: 'Injects no fault, as a control. No ticket should be opened.',
  targets: 'nothing',
  rightEnd: { kind: 'no-ticket' },
  supports: async () => ({ supported: true }),
  async inject({ lab, record }) {
    const injection = {
      id: `none-${randomUUID().slice(0, 8)}`,
      fault: 'none',
      target: '-',
      labId: lab.labId,
      labDir: lab.lab.dir,
      at: new Date().toISOString(),
      detail: {},
    };
    record(injection);
    return injection;
  },
  confirm: async () => ({ confirmed: true, seen: 'no fault was injected' }),
  checkPresence: async () => 'gone',
  heal: async () => ({ outcome: 'nothing-to-do', seen: 'no fault was injected' }),
};
