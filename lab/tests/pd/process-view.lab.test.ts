import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { wallNs } from '../../pd/process-view.js';

const ms = () => Number(wallNs() / 1_000_000n);

describe("PD's wall clock", () => {
  afterEach(() => {
    jest.restoreAllMocks();
  });

  it('goes with that of the machine, also after it slept and after it was set back', () => {
    expect(Math.abs(ms() - Date.now())).toBeLessThanOrEqual(20);
    const { now } = Date;
    for (const jumpMs of [10_000, -5_000]) {
      jest.spyOn(Date, 'now').mockImplementation(() => now() + jumpMs);
      expect(Math.abs(ms() - Date.now())).toBeLessThanOrEqual(20);
    }
  });
});
