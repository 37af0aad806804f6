import { expect, it } from '@jest/globals';
import { takeBaseline } from '../../chaos/matrix.js';

it('does not keep a snapshot from before the lab became healthy', async () => {
  let state = 'Disconnected';
  const kind = { snapshot: async () => state, isIdle: async () => true };
  const waitHealthy = async () => {
    state = 'Up';
    return { healthy: true };
  };
  expect(await takeBaseline(kind, { dir: 'lab', waitHealthy })).toBe('Up');
});
