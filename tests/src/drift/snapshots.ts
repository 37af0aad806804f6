import type { CompareContext } from '../../../src/drift/compare/healthy-value.js';
import { describeLines } from '../../../src/drift/snapshot/path-facts.js';
import { redactLines } from '../../../src/drift/snapshot/secrets.js';
import type { Snapshot } from '../../../src/drift/snapshot/snapshot.js';
import type { Baseline } from '../../../src/drift/snapshot/store.js';

interface SnapshotParts extends Partial<Snapshot> {
  /** Contents of the files that the process reads at start-up, by path. */
  readonly files?: Readonly<Record<string, string>>;
  readonly runId?: string;
}

export function buildSnapshot({ files = {}, runId = 'run-1', facts, ...parts }: SnapshotParts = {}): Snapshot {
  const lines = Object.entries(files).map(([path, text]) => [path, redactLines(text, []) ?? []] as const);
  return {
    at: '2026-01-01T00:00:00.000Z',
    role: 'app',
    identity: {},
    process: { state: 'running', runId, startedAtMs: 1_000_000, restarts: 0 },
    dependencies: {
      unit: 'app',
      user: 'app:app',
      workingDirectory: null,
      startFiles: Object.keys(files),
      dataDirs: ['/data'],
      paths: [],
      ports: [],
      addresses: ['10.0.0.1:80'],
    },
    logFiles: [],
    facts: { ...Object.fromEntries(lines.map(([path, text]) => [`file ${path}`, describeLines(text)])), ...facts },
    lines: Object.fromEntries(lines),
    inodes: {},
    completeKinds: [],
    listings: {},
    outliers: [],
    ...parts,
  };
}

export const buildBaseline = (atStart: Snapshot, latest = atStart): Baseline => ({ atStart, latest });

export const buildContext = (parts: Partial<CompareContext> & Pick<CompareContext, 'current'>): CompareContext => ({
  baseline: null,
  peers: [],
  isHealthy: false,
  isFailing: false,
  runtimeDirs: [],
  moves: new Map(),
  clockOffsetMs: 0,
  ...parts,
});
