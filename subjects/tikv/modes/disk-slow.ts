import type { Assessment } from '../../../src/subject/candidate.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import { refuted, undecided } from '../../shared/verdicts/assessment.js';
import { checkStoreNotSlow } from '../diagnosis/recovery.js';
import { describeStatusPort, diagnoseSlowness, isSlowToRespond, type SlownessFacts } from '../diagnosis/slowness.js';
import { describeSlowScoreRise } from '../state/trends.js';
import type { TikvState } from '../state.js';

export const diskSlow: FailureMode<TikvState> = {
  id: 'disk-slow',
  title: "a store's disk is slow",
  advice: "Check the disk's latency with `iostat -x`, and look for other processes that use the disk.",
  explains: ['store-degraded'],
  // The metrics come from the node exporters that TiUP installs, and the threshold from TiDB's default alerts.
  signals: [
    {
      query:
        '1000 * max(rate(node_disk_write_time_seconds_total{instance=~"{{host}}:.*"}[1m]) / (rate(node_disk_writes_completed_total{instance=~"{{host}}:.*"}[1m]) > 1))',
      above: 16,
      label: "disk write latency on the store's host, in ms:",
      refutes: true,
      alerts: ['NODE_disk_write_latency_more_than_16ms', 'NODE_disk_read_latency_more_than_32ms'],
    },
  ],
  diagnose: (inquiry) => diagnoseSlowness(inquiry, `the disk of ${inquiry.target} is slow`, assessDisk),
  isGone: checkStoreNotSlow,
};

function assessDisk({ port, slow, store, all }: SlownessFacts): Assessment {
  if (!slow) return refuted(`slow_score of ${store} has not risen`, { against: all });
  if (isSlowToRespond(port))
    return refuted(
      `a check that needs no disk I/O is also slow (${describeStatusPort(port)}), which a slow disk would not explain`,
      { against: all },
    );
  return undecided(
    `${describeSlowScoreRise(slow)}, while a check that needs no disk I/O is not slow (${describeStatusPort(port)})`,
    { checkNext: HOST_DISK_HINT },
    { for: all },
  );
}

const HOST_DISK_HINT = 'on the host: disk latency (`iostat -x`)';
