import type { StepDraft } from '../domain/approval/proposal.js';
import type { Change } from '../domain/changes/change.js';
import { type ChangeSite, type DataOwner, isPathChange } from '../domain/changes/prepared.js';
import { buildLoneDiffCall, type Comparison } from '../domain/drift/comparison.js';
import type { Host } from '../host/host.js';
import { type CommandClassifier, EVERY_PROGRAM } from '../policy/classifier.js';
import { buildDataGuard, findDataDestruction } from '../policy/classifiers/data-guard.js';
import { isWithin } from '../policy/classifiers/paths.js';
import { parseCommand } from '../policy/classify.js';
import type { OpenSubject } from '../subject/type.js';
import { listPlacements, type Placement } from './placement.js';

type Service = Pick<OpenSubject, 'subject' | 'listNeighbourData'> & {
  readonly observer: Pick<OpenSubject['observer'], 'http'>;
};

export interface HostData {
  readonly own: DataOwner;
  readonly neighbours: readonly DataOwner[];
  /** Set if a node declares that it has no data. These are the files that the nodes start with, or that have changed. */
  readonly ownFiles?: readonly string[];
}

/** Finds the data directories of every service on one host, whether or not its processes are running. */
export async function findHostData(
  { subject, observer, listNeighbourData }: Service,
  host: Host,
  placements: readonly Placement[],
  signal?: AbortSignal,
): Promise<HostData> {
  const readNode = async ({ node, dataDirs, hasNoData }: Placement) => {
    if (host.control?.dataDirs) return { dataDirs: host.control.dataDirs, files: [] };
    const { status, body } = await observer.http(buildLoneDiffCall(node), signal);
    const { dependencies, differences = [] }: Partial<Comparison> = status === 200 ? JSON.parse(body) : {};
    const changed = differences.flatMap(({ kind, name }) => (kind === 'entry' || kind === 'file' ? name : []));
    const files = [...(dependencies?.startFiles ?? []), ...changed];
    return { dataDirs: [...dataDirs, ...(dependencies?.dataDirs ?? [])], hasNoData, files };
  };
  const [nodes, neighbours = []] = await Promise.all([
    Promise.all(placements.map(readNode)),
    listNeighbourData?.(host.name, signal),
  ]);
  const ownFiles = nodes.some(({ hasNoData }) => hasNoData) ? nodes.flatMap(({ files }) => files) : undefined;
  return { own: toDataOwner(subject.name, nodes), neighbours, ownFiles };
}

export const toDataOwner = (
  service: string,
  nodes: readonly Pick<Placement, 'dataDirs' | 'hasNoData'>[],
): DataOwner => ({
  service,
  dataDirs: [...new Set(nodes.flatMap(({ dataDirs }) => dataDirs))].sort(),
  isUnknown: nodes.some(({ dataDirs, hasNoData }) => dataDirs.length === 0 && !hasNoData),
});

/**
 * Says what a change must keep clear of. `dataDirs: []` speaks only for its own service, so beside a service whose data
 * is unknown, it frees only its own files, and the links that lead to them.
 */
export function guardData(
  { own, neighbours, ownFiles }: HostData,
  change: Change,
): Pick<ChangeSite, 'dataDirs' | 'hasUnknownData' | 'dataOwners'> {
  if (!isPathChange(change)) return { dataDirs: own.dataDirs, hasUnknownData: own.isUnknown };
  const mayBeLink = change.kind === 'set-symlink' || change.kind === 'restore-file';
  const isOwn = (path: string) => ownFiles?.some((file) => (mayBeLink ? isWithin(file, path) : file === path)) ?? true;
  const staysAtHome = isOwn(change.path) && (change.kind !== 'move' || isOwn(change.to ?? change.path));
  const dataOwners = [own, ...neighbours.map((one) => ({ ...one, isUnknown: one.isUnknown && !staysAtHome }))];
  return {
    dataDirs: [...new Set(dataOwners.flatMap(({ dataDirs }) => dataDirs))].sort(),
    hasUnknownData: dataOwners.some(({ isUnknown }) => isUnknown),
    dataOwners,
  };
}

/**
 * Builds the classifier that stops a plan's free-form commands from deleting or overwriting the data directories that
 * Medic has discovered. Returns `null`, without querying anything, if no command deletes or overwrites a file.
 */
export async function discoverDataGuard(
  open: Pick<OpenSubject, 'subject' | 'observer' | 'hosts' | 'listNeighbourData'>,
  drafts: readonly StepDraft[],
  signal?: AbortSignal,
): Promise<CommandClassifier | null> {
  // List the hosts whose data a destructive command could reach. A wrapper such as `ssh` may run the command on another
  // host. Include the target node's host too, in case the command uses an address or alias for it that Medic does not
  // recognise.
  const names = drafts.flatMap((draft) => {
    if (draft.kind !== 'call' || draft.call.kind !== 'shell') return [];
    const destructive = parseCommand(draft.call.command).commands.filter((argv) => findDataDestruction(argv, ['/']));
    const elsewhere = destructive.flatMap(({ where }) => (where.length > 0 ? [...where, draft.target] : []));
    return destructive.length > 0 ? [draft.call.host, ...elsewhere] : [];
  });
  if (names.length === 0) return null;
  const placements = listPlacements(open, await open.observer.observe('vitals', signal));
  const hosts = new Set(
    placements.flatMap(({ node, host }) => (names.includes(node) || names.includes(host.name) ? [host] : [])),
  );
  const found = await Promise.all(
    [...hosts].map(async (host) => {
      const here = placements.filter((placement) => placement.host === host);
      const { own, neighbours } = await findHostData(open, host, here, signal);
      return [own, ...neighbours].map(({ service, dataDirs }) =>
        buildDataGuard(service, (name) => (name === null || name === host.name ? dataDirs : [])),
      );
    }),
  );
  const guards = found.flat();
  return {
    program: EVERY_PROGRAM,
    classify: (...args) => guards.map((guard) => guard.classify(...args)).find(Boolean) ?? null,
  };
}
