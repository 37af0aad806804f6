import { clientBuffers } from './failure-modes/client-buffers.js';
import { clusterSplit } from './failure-modes/cluster-split.js';
import { dataLoss } from './failure-modes/data-loss.js';
import type { FailureMode } from './failure-modes/failure-mode.js';
import { openSlots } from './failure-modes/open-slots.js';
import { repeatedFailovers } from './failure-modes/repeated-failovers.js';
import { sentinelCutOff } from './failure-modes/sentinel-cut-off.js';
import { sentinelQuorum } from './failure-modes/sentinel-quorum.js';
import { splitBrain } from './failure-modes/split-brain.js';

/** The failure modes, in the order in which they are investigated when several share a ticket. */
export const FAILURE_MODES: readonly FailureMode[] = [
  splitBrain,
  dataLoss,
  clientBuffers,
  clusterSplit,
  sentinelCutOff,
  sentinelQuorum,
  repeatedFailovers,
  openSlots,
];
