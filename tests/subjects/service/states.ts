import { parseMedicConfig } from '../../../app/config/medic.js';
import { instant } from '../../../src/domain/ids.js';
import { known } from '../../../src/domain/monitor/reading.js';
import { buildLayout } from '../../../subjects/service/layout.js';
import type { ServiceSettings } from '../../../subjects/service/settings.js';
import type { Connection, ServiceNode, ServiceState } from '../../../subjects/service/state.js';
import type { ProcessStatus } from '../../../subjects/shared/processes/status.js';

export const NOW = instant(Date.parse('2026-01-01T12:00:00Z'));
const ORIGIN = { at: NOW, source: 'test' };

/** Builds a medic.yaml with `lines` appended to the service's settings, starting at line 6 of the file. */
export const buildConfig = (...lines: readonly string[]): string =>
  [
    'version: 1',
    'subjects:',
    '  - name: db',
    '    type: service',
    '    environment: test',
    ...lines.map((line) => `    ${line}`),
  ].join('\n');

export const parseService = (...lines: readonly string[]): ServiceSettings =>
  parseMedicConfig({ path: 'medic.yaml', text: buildConfig(...lines) }).subjects[0] as ServiceSettings;

export const THREE_NODES = [
  'hosts:',
  ...[1, 2, 3].map((n) => `  - { name: db-${n}, address: 10.0.0.${n}, transport: ssh, sudo: true }`),
  'unit: db',
  'port: 5000',
  'logFiles: [/var/log/db/db.log]',
  'configFiles: [/etc/db/db.conf]',
  'dataDirs: [/var/lib/db]',
];

export const RUNNING: ProcessStatus = {
  state: 'running',
  stoppedByRequest: false,
  pid: 4711,
  startedAt: instant(Date.parse('2026-01-01T10:00:00Z')),
  finishedAt: null,
  exitCode: null,
  signal: null,
  starts: 1,
};

export const REFUSED = known<Connection>({ kind: 'refused', reason: 'connection refused' }, ORIGIN);

export const DEAD: Partial<ServiceNode> = {
  connection: REFUSED,
  process: known({ ...RUNNING, state: 'exited', pid: null, finishedAt: NOW, exitCode: 137, signal: 'SIGKILL' }, ORIGIN),
};

/** Builds a healthy cluster state, with changes to some nodes by name. */
export function buildState(
  changes: Readonly<Record<string, Partial<ServiceNode>>> = {},
  lines: readonly string[] = THREE_NODES,
): ServiceState {
  const layout = buildLayout(parseService(...lines));
  const healthy = {
    connection: known<Connection>({ kind: 'open' }, ORIGIN),
    process: known(RUNNING, ORIGIN),
    recentRestarts: 0,
  };
  return { ...layout, at: NOW, nodes: layout.nodes.map((node) => ({ ...node, ...healthy, ...changes[node.name] })) };
}
