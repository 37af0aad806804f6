import { spawnSync } from 'node:child_process';
import { describe } from '@jest/globals';

const isSupported =
  process.getuid?.() === 0 &&
  spawnSync('unshare', ['--net', 'sh', '-ec', 'for p in ip iptables apt-get bzip2; do command -v $p; done']).status ===
    0;
const shouldRun = isSupported || process.env.CI === 'true';
if (!shouldRun)
  process.stderr.write(
    'NOT RUN: the tests on real Docker and Kubernetes (they need root on Debian, iproute2, iptables and bzip2)\n',
  );

/** A `describe` for tests on an isolated host. Outside CI, it skips them if the machine cannot run one. */
export const describeIsolated = shouldRun ? describe : describe.skip;
