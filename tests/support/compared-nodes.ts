import pLimit from 'p-limit';
import {
  buildDiffCall,
  buildFactCall,
  buildLoneDiffCall,
  type Comparison,
  setPeerCheck,
} from '../../src/domain/drift/comparison.js';
import { redact } from '../../src/domain/text/redact.js';
import type { HostSight } from '../../src/drift/host-index/host-reports.js';
import type { FactId } from '../../src/drift/snapshot/snapshot.js';
import { listNodesWithSnapshots } from '../../src/drift/snapshot/store.js';
import { openFolder } from '../../src/evidence/folder.js';
import type { LogSeen } from '../../src/evidence/seen-changes.js';
import type { Host } from '../../src/host/host.js';
import { openDrift } from '../../src/lasting/open-drift.js';
import type { ServiceDefinition } from '../../src/subject/definition.js';
import type { NodeDescription } from '../../src/subject/members.js';
import type { SubjectObserver } from '../../src/subject/observer.js';
import type { OpenSubject } from '../../src/subject/type.js';
import { definePlugin } from './diagnosis.js';
import { until } from './until.js';

export interface ComparedNodesOptions {
  /** The state directory. */
  readonly dir: string;
  readonly hosts: ReadonlyMap<string, Host>;
  readonly nodes: readonly NodeDescription[];
  readonly sight?: HostSight;
  readonly logSeen?: LogSeen;
  readonly http?: SubjectObserver<unknown>['http'];
}

/**
 * A minimal monitored service whose nodes can be compared with their healthy snapshots through the `diff` API. The test
 * says which nodes are up.
 */
export interface ComparedNodes {
  readonly open: OpenSubject;
  readonly subject: ServiceDefinition<unknown>;
  /** Reports every node as healthy, and waits until Medic has taken a snapshot of each node's files and settings. */
  takeSnapshots(): Promise<void>;
  /** Returns how a node differs from its healthy snapshot, with secrets redacted. A slow host may give only part. */
  compareOnce(node: string, options: { readonly isUp: boolean }): Promise<Comparison>;
  /** Like `compareOnce`, but asks again if the host needs more time, as `medic service diff` and the rules do. */
  compare(node: string, options: { readonly isUp: boolean }): Promise<Comparison>;
  /** Returns the comparison that the check of a plan would reuse. */
  recall(node: string): Comparison | null;
  compareFiles(node: string): Promise<Comparison | null>;
  /** Checks one file, setting or similar item for drift. Returns `same`, `differs`, or `null` for no response. */
  checkFact(
    node: string,
    fact: FactId,
    options?: { readonly isPeerCheck?: boolean; readonly line?: string; readonly faulty?: string },
  ): Promise<string | null>;
  /** Returns the secrets that are masked by value in the output of a query on a host. */
  readSecrets(host: string): Promise<readonly string[] | undefined>;
  close(): Promise<void>;
}

export function openComparedNodes({ dir, hosts, nodes, http, logSeen, sight }: ComparedNodesOptions): ComparedNodes {
  let down: string | null = null;
  const subject = definePlugin({ describeNodes: () => nodes.map((node) => ({ ...node, isUp: node.name !== down })) });
  const observer = {
    observe: async () => ({}),
    http: http ?? (async () => ({ status: null, body: '', node: null })),
    close: async () => {},
  };
  const objects = openFolder(dir);
  const open = openDrift(
    { subject, observer, hosts, endpoints: () => ({}) },
    {
      objects,
      sight,
      logSeen,
      secrets: [],
      watch: { sampleMs: 5_000 },
      limit: pLimit(2),
      now: Date.now,
      warn: () => {},
    },
  );
  const compareOnce: ComparedNodes['compareOnce'] = async (node, { isUp }) => {
    down = isUp ? null : node;
    const { body, failure } = await open.observer.http(buildDiffCall(node));
    if (failure) throw new Error(failure);
    return JSON.parse(redact(body, { known: [] }).text);
  };
  return {
    open,
    subject: open.subject,
    async takeSnapshots() {
      const hasAll = async () => {
        open.onSample?.({}, []);
        return (await listNodesWithSnapshots(objects, subject.name)).length === nodes.length || undefined;
      };
      await until('every node has a snapshot', hasAll, { deadlineMs: 60_000 });
    },
    compareOnce,
    async compare(node, options) {
      const first = await compareOnce(node, options);
      return first.needsMoreTime ? compareOnce(node, options) : first;
    },
    recall: (node) => JSON.parse(open.recallResponse?.(buildLoneDiffCall(node))?.body ?? 'null'),
    compareFiles: async (node) => JSON.parse((await open.compareFiles?.(node))?.body ?? 'null'),
    async checkFact(node, fact, { isPeerCheck = false, line, faulty } = {}) {
      const call = buildFactCall(node, fact, line);
      const path = call.path + (faulty ? `&faulty=${encodeURIComponent(faulty)}` : '');
      const { status, body } = await open.observer.http(setPeerCheck({ ...call, path }, isPeerCheck));
      return status === null ? null : body;
    },
    readSecrets: async (host) => open.readSecrets?.(host),
    close: () => open.observer.close(),
  };
}
