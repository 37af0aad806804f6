import { getDifferenceKey } from '../domain/drift/comparison.js';
import { shortenLine } from '../domain/drift/recorded.js';
import type { RestartReview, RestartWarning } from '../domain/lasting/restart-warning.js';
import { buildHunks } from '../drift/compare/hunks.js';
import { listChangedLines } from '../drift/compare/render.js';
import { type FileChange, toDifferences } from '../drift/host-index/differences.js';
import { isNearby, listChangesSince } from '../drift/host-index/node-view.js';
import { type CollectDeps, collect, isUsable } from '../drift/snapshot/collect.js';
import type { SharingOptions } from '../drift/snapshot/host-wide.js';
import { getFact, isChangedSinceStart, type Snapshot } from '../drift/snapshot/snapshot.js';
import type { BaselineStore } from '../drift/snapshot/store.js';
import { alignMasks } from '../drift/snapshot/stored-masks.js';
import type { NodeDescription } from '../subject/members.js';
import { type Validation, type Validator, validate } from './validator.js';

export interface RestartCheckDeps extends CollectDeps {
  readonly store: BaselineStore;
}

/** A running node, with what its validator says about the files that have changed under it. */
export interface Inspection {
  readonly snapshot: Snapshot;
  /** The node's latest healthy snapshot. */
  readonly healthy: Snapshot | null;
  readonly changed: readonly string[];
  /** The other files on its host that have changed since it started, newest first. */
  readonly others: readonly FileChange[];
  readonly hostChangedAtMs: number;
  readonly validation: Validation;
  /** Set if the validator was run for this inspection. */
  readonly hasRun?: true;
}

export interface InspectOptions extends Pick<SharingOptions, 'signal' | 'patience' | 'hostFactsAfterMs'> {
  readonly validator: Validator | null;
  /** Returns true if exactly these files have already passed. */
  readonly hasPassed?: (snapshot: Snapshot, hostChangedAtMs: number) => boolean;
}

const MAX_FILES = 3;
const MAX_LINES = 6;
const MAX_LINE_CHARS = 160;

/** Returns `null` if the node is not running or cannot be read. */
export async function inspectStartFiles(
  node: NodeDescription,
  { validator, hasPassed, signal, ...options }: InspectOptions,
  deps: RestartCheckDeps,
): Promise<Inspection | null> {
  const secrets = [...deps.secrets];
  const onSecrets: CollectDeps['onSecrets'] = (one, values) => {
    secrets.push(...values);
    deps.onSecrets?.(one, values);
  };
  const collection = await collect(node, { ...options, signal, readsErrors: false }, { ...deps, onSecrets });
  const host = deps.hosts.get(node.host);
  if (!isUsable(node, collection) || !host) return null;
  const { snapshot, clock } = collection;
  const baseline = await deps.store.read(node);
  const healthy = baseline && alignMasks(baseline.latest, snapshot, collection.hash);
  const changed = listChangedFiles(snapshot, healthy);
  const index = deps.findIndex?.(node.host);
  const hostChangedAtMs = index?.lastChangeMs ?? 0;
  // The index's times are by Medic's clock, and the process's by the host's.
  const startedAtMs = snapshot.process.startedAtMs === null ? 0 : snapshot.process.startedAtMs - clock.offsetMs;
  const hasHostChanged = hostChangedAtMs > Math.min(startedAtMs, Date.parse(healthy?.at ?? snapshot.at));
  const files = hasHostChanged ? await index?.read(0) : undefined;
  const isOpen = hasHostChanged && validator && deps.isHostOpen?.(node.host) !== false;
  const isListed = (path: string) => !changed.includes(path) && (isOpen || isNearby(snapshot, path));
  const others = files?.ok
    ? listChangesSince(files.value, { sinceMs: startedAtMs, latestMs: deps.now() }, isListed)
    : [];
  const found = { snapshot, healthy, changed, others, hostChangedAtMs };
  const hasChanged = changed.length > 0 || (validator ? hasHostChanged : others.length > 0);
  if (!hasChanged || hasPassed?.(snapshot, hostChangedAtMs)) return { ...found, validation: { verdict: 'valid' } };
  if (!validator) return { ...found, validation: { verdict: 'unavailable', why: 'the service has no validator' } };
  return { ...found, hasRun: true, validation: await validate(validator, snapshot, { host, secrets, signal }) };
}

/** File times are in whole seconds and ignore the target of a link, so the contents are compared too. */
function listChangedFiles(snapshot: Snapshot, healthy: Snapshot | null): readonly string[] {
  const sameRun = healthy?.process.runId === snapshot.process.runId ? healthy : null;
  const paths = new Set([...snapshot.dependencies.startFiles, ...(sameRun?.dependencies.startFiles ?? [])]);
  return [...paths].filter((path) => isChangedSinceStart(snapshot, path) || hasOtherContent(path, snapshot, sameRun));
}

function hasOtherContent(name: string, snapshot: Snapshot, healthy: Snapshot | null): boolean {
  const before = healthy ? getFact(healthy, { kind: 'file', name }) : undefined;
  return before !== undefined && before !== (getFact(snapshot, { kind: 'file', name }) ?? null);
}

/** What may be kept as healthy. A node's first snapshot is still useful without the files that are in doubt. */
export function selectHealthyPart({ snapshot, healthy, changed, validation }: Inspection): Snapshot | null {
  if (validation.verdict === 'valid' || validation.verdict === 'unavailable') return snapshot;
  if (healthy) return null;
  const doubtful = changed.flatMap((name) => [name, getDifferenceKey({ kind: 'file', name })]);
  const omit = <T>(all: Readonly<Record<string, T>>) =>
    Object.fromEntries(Object.entries(all).filter(([key]) => !doubtful.includes(key)));
  return { ...snapshot, facts: omit(snapshot.facts), lines: omit(snapshot.lines) };
}

export function buildWarning({ name: node, label }: NodeDescription, inspection: Inspection): RestartWarning | null {
  const { snapshot, healthy, changed, others, validation } = inspection;
  if (validation.verdict !== 'invalid') return null;
  const edited = changed.filter((path) => hasOtherContent(path, snapshot, healthy));
  const compare = (path: string) => {
    const hunks = buildHunks(healthy?.lines[path] ?? null, snapshot.lines[path] ?? null);
    return {
      path,
      lines: listChangedLines({ kind: 'file', name: path, healthy: '', current: '', basis: 'snapshot', hunks }),
    };
  };
  const listOthers = (isWanted: (path: string) => boolean) =>
    others
      .filter(({ path }) => isWanted(path))
      .map((change) => ({ path: change.path, lines: toDifferences(change).flatMap(listChangedLines) }));
  const closest = [
    ...edited.map(compare),
    ...listOthers((path) => isNearby(snapshot, path) || validation.line.includes(path)),
  ];
  const rest = [...listOthers(() => true), ...changed.map((path) => ({ path, lines: [] }))];
  const files = (closest.length > 0 ? closest : rest).slice(0, MAX_FILES).map(({ path, lines }) => {
    const more = lines.length > MAX_LINES ? [`and ${lines.length - MAX_LINES} more lines`] : [];
    return { path, lines: [...lines.slice(0, MAX_LINES).map((line) => shortenLine(line, MAX_LINE_CHARS)), ...more] };
  });
  return { node, ...(label && { label }), line: validation.line, files };
}

/** Says what Medic cannot tell about a node's next restart. */
export function listGaps(
  node: string,
  inspection: Inspection | null,
  validator: Validator | null,
): RestartReview['notChecked'] {
  if (!inspection) return [{ node, why: 'its startup files could not be read' }];
  const { changed, others, validation } = inspection;
  const describe = (paths: readonly string[]) =>
    `${paths.slice(0, MAX_FILES).join(', ') || 'files on its host'} changed after the start`;
  if ('why' in validation)
    return [{ node, why: `${describe([...changed, ...others.map(({ path }) => path)])}, and ${validation.why}` }];
  const unread = changed.filter((path) => validator?.reads?.test(path) === false);
  return unread.length > 0 ? [{ node, why: `${describe(unread)}, which the validator does not read` }] : [];
}
