import Sequencer from '@jest/test-sequencer';

/**
 * The slowest test file, which takes a third of its lane's run time. The file is small, so Jest would start it late:
 * without timings from an earlier run, Jest starts the largest files first.
 */
const SLOWEST = /\/install\.e2e\.test\.ts$/;

/** Starts the slowest test file first, so that no worker is idle at the end of a run. */
export default class extends Sequencer {
  sort(tests) {
    const isSlowest = ({ path }) => Number(SLOWEST.test(path));
    return super.sort(tests).toSorted((a, b) => isSlowest(b) - isSlowest(a));
  }
}
