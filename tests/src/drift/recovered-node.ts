import type { Difference } from '../../../src/domain/drift/comparison.js';
import type { HostProcess } from '../../../src/domain/drift/processes.js';
import type { NodeRecovery, UnitEvent } from '../../../src/domain/drift/recovery.js';
import { buildHunks } from '../../../src/drift/compare/hunks.js';
import { comparisonWith } from './comparisons.js';

const AT = '2026-01-01T00:00:00.000Z';

export const editedFile = (current: string, healthy: string): Difference => ({
  kind: 'file',
  name: '/etc/db.conf',
  healthy: 'checksum a',
  current: 'checksum b',
  basis: 'snapshot',
  hunks: buildHunks(healthy.split('\n'), current.split('\n')),
});

export const RULE: Difference = {
  kind: 'iptables',
  name: '-t filter -A INPUT -p tcp -m tcp --dport 7001 -j DROP',
  healthy: null,
  current: 'present',
  basis: 'snapshot',
};

export const SQUATTER: HostProcess = {
  pid: 42,
  parent: 1,
  program: 'nc',
  state: 'running',
  startedAt: AT,
  user: null,
  unit: null,
  command: 'nc -l 7001',
  cpuPercent: 0,
  memoryMib: 1,
};

export const ownEvent = (action: UnitEvent['action']): UnitEvent => ({ at: AT, action, unit: 'db', isOwn: true });

export function recoveredNode(part: Partial<NodeRecovery>) {
  const recovery: NodeRecovery = {
    service: 'db',
    node: 'db-1',
    host: 'kv1',
    brokenAt: AT,
    differences: [],
    restarts: [],
    ended: [],
    resumed: [],
    commands: [],
    notChecked: [],
    ...part,
  };
  return { recovery, comparison: comparisonWith({ canReload: true }) };
}
