import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { wallNs } from '../../pd/process-view.js';

const getWallMs = () => Number(wallNs() / 1_000_000n);

describe("PD's wall clock", () => {
  afterEach(() => {
    jest.restoreAllMocks();
  });

  it("follows the machine's clock, even after a suspend or a backward jump", () => {
    const start = Date.now();
    for (const now of [start + 60_000, start + 70_000, start + 55_000]) {
      jest.spyOn(Date, 'now').mockReturnValue(now);
      expect(Math.abs(getWallMs() - now)).toBeLessThanOrEqual(1);
    }
  });
});
