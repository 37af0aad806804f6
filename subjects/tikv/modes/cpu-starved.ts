import type { Assessment } from '../../../src/subject/candidate.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import { refuted, supported, undecided } from '../../shared/verdicts/assessment.js';
import { checkStoreNotSlow } from '../diagnosis/recovery.js';
import {
  assessUnexplained,
  describeNetworkScores,
  describeStatusPort,
  diagnoseSlowness,
  isSlowToRespond,
  type SlownessFacts,
} from '../diagnosis/slowness.js';
import { describeSlowScoreRise } from '../state/trends.js';
import type { TikvState } from '../state.js';

export const cpuStarved: FailureMode<TikvState> = {
  id: 'cpu-starved',
  title: 'a store process is starved of CPU',
  advice: "Check the store's CPU quota and other processes on its host. Raise the quota, or move the other load.",
  explains: ['store-degraded'],
  signals: [
    {
      query: '1 - min(avg by (instance) (rate(node_cpu_seconds_total{mode="idle",instance=~"{{host}}:.*"}[1m])))',
      above: 0.9,
      label: "CPU utilization of the store's host (0 to 1):",
      alerts: ['NODE_cpu_used_more_than_80%'],
    },
  ],
  diagnose: (inquiry) => diagnoseSlowness(inquiry, `${inquiry.target} is starved of CPU`, assessCpu),
  isGone: checkStoreNotSlow,
};

/**
 * Assesses whether a store is starved of CPU. TiKV raises `slow_score` only for the store's own delays. The score rises
 * every 10 s, through 2, 8, 16, 64 and 100, before any peer reports slowness.
 */
function assessCpu(slowness: SlownessFacts): Assessment {
  const { port, slow, network, store, all } = slowness;
  if (slow && isSlowToRespond(port))
    return supported(
      0.8,
      `${describeSlowScoreRise(slow)}, and a check that needs no disk I/O is also slow (${describeStatusPort(port)})`,
      { for: all },
    );
  if (slow)
    return undecided(
      `${describeSlowScoreRise(slow)}, but a check that needs no disk I/O is not slow (${describeStatusPort(port)})`,
      { checkNext: HOST_CPU_HINT },
      { for: all },
    );
  if (network.about.length > 1)
    return refuted(
      `${describeNetworkScores(network)}; CPU starvation would raise slow_score of ${store} first, ` +
        'but that score has not risen',
      { against: all },
    );
  return (
    assessUnexplained(slowness, HOST_CPU_HINT) ?? refuted(`slow_score of ${store} has not risen`, { against: all })
  );
}

const HOST_CPU_HINT = 'on the host: nr_throttled in `cpu.stat`, and the machine load';
