import pLimit, { type LimitFunction } from 'p-limit';
import type { ObjectStore } from '../../evidence/object-store.js';
import type { LogSeen } from '../../evidence/seen-changes.js';
import type { Host } from '../../host/host.js';
import type { NodeDescription } from '../../subject/members.js';
import type { CollectDeps, Collection } from '../snapshot/collect.js';
import { getFact, indexFacts, parseFactKey, type Snapshot } from '../snapshot/snapshot.js';
import { advanceBaseline, openBaselineStore, openLastSeenStore } from '../snapshot/store.js';
import { alignMasks } from '../snapshot/stored-masks.js';
import { listNodeChanges } from './node-changes.js';
import { findPackages } from './packages.js';

interface Deps extends Pick<CollectDeps, 'findIndex'> {
  readonly objects: ObjectStore;
  readonly hosts: ReadonlyMap<string, Host>;
  readonly logSeen: LogSeen;
  readonly warn: (why: string) => void;
}

/**
 * Logs how each reading of a node differs from the one before, whatever it was read for. That is the node's healthy
 * snapshot, or a later reading in which a change was seen. Both are stored, so the next worker goes on from them.
 */
export function watchNodeChanges(subject: string, deps: Deps): NonNullable<CollectDeps['onReading']> {
  const { objects, hosts, logSeen, warn } = deps;
  const [healthy, lastSeen] = [openBaselineStore(objects, subject, hosts), openLastSeenStore(objects, subject, hosts)];
  const queues = new Map<string, LimitFunction>();

  async function compare(node: NodeDescription, reading: Collection): Promise<void> {
    const { snapshot, clock, hash } = reading;
    const [accepted, seen] = (await Promise.all([healthy.read(node), lastSeen.read(node)])).map((one) => one?.latest);
    const stored = seen && seen.at >= (accepted?.at ?? '') ? seen : accepted;
    // A reading that began before the stored one ended may show an older state.
    if (!stored || clock.nowMs - clock.offsetMs < Date.parse(stored.at)) return;
    const before = alignMasks(stored, snapshot, hash);
    const isIndexed = (path: string) => deps.findIndex?.(node.host)?.logs(path) === true;
    const changes = await listNodeChanges({ ...reading, node, isIndexed, before }, (paths) =>
      findPackages(hosts.get(node.host), paths),
    );
    if (changes.length > 0 && (await logSeen(changes)))
      await lastSeen.write(node, advanceBaseline(null, merge(before, snapshot)));
  }

  return async (node, reading) => {
    const inTurn = queues.get(node.name) ?? pLimit(1);
    queues.set(node.name, inTurn);
    await inTurn(compare, node, reading).catch((error: unknown) =>
      warn(`could not log the changes on ${node.name}: ${String(error)}`),
    );
    if (inTurn.activeCount + inTurn.pendingCount === 0) queues.delete(node.name);
  };
}

/** A reading in outline, or of a node that is down, lacks some facts. They keep their earlier values. */
function merge(before: Snapshot, now: Snapshot): Snapshot {
  const unread = Object.entries(before.facts).filter(([key]) => getFact(now, parseFactKey(key)) === undefined);
  const lines = Object.entries(before.lines).filter(([name]) => getFact(now, { kind: 'file', name }) === undefined);
  const inodes = Object.entries(before.inodes).filter(([name]) => getFact(now, { kind: 'entry', name }) !== null);
  return {
    ...now,
    process: now.process.startedAtMs === null ? { ...before.process, state: now.process.state } : now.process,
    container: now.container ?? before.container,
    facts: indexFacts([...unread, ...Object.entries(now.facts)]),
    lines: { ...Object.fromEntries(lines), ...now.lines },
    inodes: { ...Object.fromEntries(inodes), ...now.inodes },
    listings: { ...before.listings, ...now.listings },
  };
}
