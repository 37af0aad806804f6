import { describe } from '@jest/globals';
import { hasRootFs } from '../../machines/root-fs.js';
import { findMachinesBlocker } from '../../machines/system.js';

/**
 * In CI these tests run whenever the host supports them. Elsewhere they are skipped until the Debian image exists,
 * because building it takes minutes.
 */
const skipReason =
  findMachinesBlocker()?.why ??
  (process.env.CI || hasRootFs() ? null : 'their Debian is not made yet: `./medic lab up --machines` makes it');

if (skipReason) process.stderr.write(`NOT RUN: the tests on real machines (${skipReason})\n`);

/** Like `describe`, but skips the tests if the lab's Debian test hosts are unavailable. */
export const describeMachines = skipReason ? describe.skip : describe;

/** Timeout for starting the lab machines, including the time to build the Debian image. */
export const START_TIMEOUT_MS = 600_000;
