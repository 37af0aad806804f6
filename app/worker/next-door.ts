import { setTimeout as sleep } from 'node:timers/promises';
import pLimit from 'p-limit';
import pTimeout from 'p-timeout';
import { listVisibleServices } from '../../activities/estate.js';
import { surveyHosts } from '../../activities/host-sight.js';
import { getSubjectContext, type SubjectContext, type SubjectContexts } from '../../activities/subject-context.js';
import type { Neighbour, NextDoor } from '../../src/domain/drift/comparison.js';
import type { Instant } from '../../src/domain/ids.js';
import type { DependencyGraph } from '../../src/drift/connections/graph.js';
import { keepUpWith } from '../../src/util/stragglers.js';

const LIMITS = { services: 8, nodesEach: 3, atOnce: 4, waitMs: 6_000 };

export interface NextDoorRequest {
  readonly service: string;
  /** The host of the node that is being compared. */
  readonly host: string;
  /** Earlier restarts and changes are left out. */
  readonly since: Instant;
}

/**
 * Looks for restarts and changes in the visible services around a node. Each is read with its own login. One that takes
 * much longer than `ownRead`, the comparison of the node itself, is listed as unread.
 */
export async function lookNextDoor(
  contexts: SubjectContexts,
  graph: DependencyGraph,
  { service, host, since }: NextDoorRequest,
  ownRead: Promise<unknown>,
): Promise<NextDoor | undefined> {
  const beganMs = performance.now();
  const ownMs = Promise.allSettled([ownRead]).then(() => performance.now() - beganMs);
  const own = getSubjectContext(contexts, service);
  const hasRestarted = ({ subject }: SubjectContext) =>
    Number(graph.get(subject.name).restartedAtMs >= Date.parse(since));
  const related = await listRelated(contexts, graph, { service, host });
  related.sort((a, b) => hasRestarted(b.context) - hasRestarted(a.context));
  if (related.length === 0) return undefined;
  const { isOpen } = surveyHosts(contexts, service);
  const limit = pLimit(LIMITS.atOnce);
  const signal = AbortSignal.timeout(LIMITS.waitMs);
  const inTime = async <T>(read: () => Promise<T> | undefined) => {
    if (signal.aborted) return null;
    // A read that had to queue still gets as long as the node's own took.
    const startedMs = performance.now();
    const pace = ownMs.then((ms) => sleep(Math.max(0, startedMs + ms - performance.now())));
    return keepUpWith(pace, pTimeout(Promise.resolve(read()), { milliseconds: Infinity, signal }));
  };
  const unread = related.slice(LIMITS.services).map(({ context }) => context.subject.name);
  const [changed, unchanged]: [Neighbour[], string[]] = [[], []];

  async function readService({ context, relation, isOnlyNearby }: (typeof related)[number]): Promise<void> {
    const { name } = context.subject;
    const all = (await inTime(() => context.listNodes?.(signal))) ?? [];
    const isNearby = (node: { host: string }) =>
      context.physicalMachines?.get(node.host) === own.physicalMachines?.get(host);
    const nodes = all
      .filter((node) => !isOnlyNearby || isNearby(node))
      .sort((a, b) => Number(a.isUp) - Number(b.isUp) || Number(isNearby(b)) - Number(isNearby(a)));
    if (all.length === 0) unread.push(name);
    if (nodes.length > LIMITS.nodesEach) unread.push(`${nodes.length - LIMITS.nodesEach} more of ${name}`);
    await limit.map(nodes.slice(0, LIMITS.nodesEach), async (node) => {
      const isSameHost = context.machines?.get(node.host) === own.machines?.get(host);
      const found = isOpen(context, node.host) && (await inTime(() => context.readChanges?.(node.name, isSameHost)));
      if (!found) return void unread.push(`${name}/${node.name}`);
      const startedAt = found.startedAt && found.startedAt >= since ? found.startedAt : null;
      // A restart puts an older edit into effect.
      const changes = found.changes.filter(
        ({ at = since, lines, isHostWide }) =>
          (at >= since || (startedAt && lines.length > 0)) && !(isHostWide && isSameHost),
      );
      if (!found.isFailing && !startedAt && changes.length === 0) return void unchanged.push(`${name}/${node.name}`);
      changed.push({ ...found, service: name, node: node.name, host: node.host, relation, startedAt, changes });
    });
  }

  await Promise.all(related.slice(0, LIMITS.services).map(readService));
  const getLatest = ({ startedAt, changes }: Neighbour) =>
    [startedAt ?? '', ...changes.map(({ at = '' }) => at)].sort().at(-1) ?? '';
  changed.sort((a, b) => getLatest(b).localeCompare(getLatest(a)));
  return { since, changed, unchanged: unchanged.sort(), unread: unread.sort() };
}

/** The most closely related services come first. */
export async function listRelated(
  contexts: SubjectContexts,
  graph: DependencyGraph,
  { service, host }: Omit<NextDoorRequest, 'since'>,
) {
  const visible = new Map(listVisibleServices(contexts, service).map((context) => [context.subject.name, context]));
  if (visible.size === 0) return [];
  const { listClients } = await graph.readIndex();
  const machine = contexts.get(service)?.physicalMachines?.get(host);
  const found = new Map<string, { context: SubjectContext; relation: string; isOnlyNearby: boolean }>();
  const add = (name: string, relation: string, isOnlyNearby = false) => {
    const context = visible.get(name);
    if (context && !found.has(name)) found.set(name, { context, relation, isOnlyNearby });
  };
  const describeUse = (client: string, server: string) =>
    `${graph.describe(client).hostUses.includes(server) ? `a host of ${client} connects to` : `${client} uses`} ${server}`;
  const used = graph.listUsed(service).filter((name) => visible.has(name));
  for (const name of used) add(name, describeUse(service, name));
  for (const name of listClients(service)) add(name, describeUse(name, service));
  for (const [name, { physicalMachines = new Map() }] of visible)
    if ([...physicalMachines.values()].includes(machine)) {
      const shared = graph.listUsed(name).find((server) => used.includes(server));
      add(name, shared ? describeUse(name, shared) : 'same host', !shared);
    }
  for (const server of used) for (const name of listClients(server)) add(name, describeUse(name, server));
  return [...found.values()];
}
