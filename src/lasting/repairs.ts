import { readComparison, restoresHealthyValue } from '../changes/healthy-state.js';
import type { Step } from '../domain/approval/proposal.js';
import type { ObjectSite } from '../domain/changes/object-site.js';
import { isPathChange, type PathChange } from '../domain/changes/prepared.js';
import type { Difference } from '../domain/drift/comparison.js';
import { parseObjectFact } from '../domain/drift/comparison.js';
import { CLUSTER, type Instant, instant, msBetween, type Target, type TicketId } from '../domain/ids.js';
import type { FileOrigin, FileOwner } from '../domain/lasting/origin.js';
import { type AppliedStep, listAllViolations } from '../domain/ticket/ticket.js';
import { toChangeSign } from '../drift/signs.js';
import { listAddedLines } from '../policy/changes/executed-text.js';
import { reuseRecentResponses } from '../subject/attach.js';
import type { FileRepairs, OpenSubject, SubjectStateStore, TracedOrigin } from '../subject/type.js';
import { explainNoPatch, type OriginDeps, offerPatch, traceObjects } from './source-origins.js';
import { buildSourcePatch } from './source-patch.js';

export interface RepairDeps {
  readonly memory: SubjectStateStore;
  readonly repository?: OriginDeps;
  /** The service's name and environment. */
  readonly groups: readonly string[];
  /** Maps a host's name to its address. */
  readonly addresses: ReadonlyMap<string, string>;
  readonly now: () => number;
}

interface FileRepair {
  readonly node: Target;
  readonly host: string;
  readonly change: PathChange;
}

interface ObjectRepair {
  readonly node: Target;
  readonly object: Pick<ObjectSite, 'id' | 'name' | 'owner'>;
}

/** A step that took an object, such as `deployment/web`, back to an earlier version. */
interface Rollback {
  readonly node: Target;
  readonly reverted: string;
  readonly ranAt: Instant;
}

type PastRepair = (FileRepair | ObjectRepair | Rollback) & {
  readonly ticket: TicketId;
  readonly at: Instant;
  readonly fingerprints: readonly string[];
};

/** Long enough for a weekly run of a configuration tool. */
const REMEMBERED_MS = 8 * 86_400_000;
const MAX_REMEMBERED = 100;
const MAX_TRACED = 3;

/** Traces the files that a plan repairs to their source, and recognises a reverted change when it returns. */
export function openFileRepairs(open: OpenSubject, deps: RepairDeps): FileRepairs {
  const { hosts } = open;
  const { memory, now } = deps;

  // Nothing manages the files of a lab, and its faults are meant to be repeated.
  const listRepairs = (steps: readonly Step[]): readonly FileRepair[] =>
    steps.flatMap(({ target, change: { change, site, node = target } = {} }) =>
      change && site && isPathChange(change) && !hosts.get(site.host)?.control?.confinedTo
        ? [{ node, host: site.host, change }]
        : [],
    );

  const listApplied = (applied: readonly AppliedStep[]) => {
    const steps = applied.filter(({ service }) => !service);
    const rollbacks = steps.flatMap(({ target: node, change: { change, object } = {}, ran }): Rollback | [] => {
      const goesBack = change?.kind === 'roll-back' || change?.kind === 'restore-object';
      return goesBack && object && ran ? { node, reverted: object.name, ranAt: ran.at } : [];
    });
    return [...listRepairs(steps), ...listObjectRepairs(steps), ...rollbacks];
  };
  const recall = async () =>
    (((await memory.read()) ?? []) as readonly PastRepair[]).filter(({ at }) => now() - Date.parse(at) < REMEMBERED_MS);

  /** Pairs repairs with the differences that they revert now. Each node is compared once. */
  async function match<T extends FileRepair>({ observer }: OpenSubject, repairs: readonly T[], signal?: AbortSignal) {
    const nodes = [...new Set(repairs.map(({ node }) => node))].slice(0, MAX_TRACED);
    const comparisons = await Promise.all(nodes.map((node) => readComparison(observer, node, signal)));
    return repairs.flatMap((repair) => {
      const difference = comparisons[nodes.indexOf(repair.node)]?.differences.find((one) =>
        reverts(repair.change, one),
      );
      return difference ? [{ repair, difference }] : [];
    });
  }

  return {
    publisher: deps.repository?.publisher,
    async trace(steps, signal, revertCommit) {
      const repository = deps.repository && { ...deps.repository, revertCommit };
      const found = await match(reuseRecentResponses(open), keepDistinct(listRepairs(steps)), signal);
      const origins = await Promise.all(
        found.slice(0, MAX_TRACED).map((one) => findOrigin(one, { ...deps, repository })),
      );
      const objects: TracedOrigin[] = listObjectRepairs(steps).map(toObjectOrigin);
      const { objectChanges } = open;
      if (objects[0] && repository && objectChanges) {
        const environment = deps.groups.at(-1) ?? '';
        objects[0] = await traceObjects(objects[0], steps, { ...repository, objectChanges, environment, signal });
      }
      const shown = objects.map((one, at) => (at > 0 && objects[0]?.patch ? { ...one, fix: null } : one));
      return [...origins, ...shown].filter(({ owner, fix }) => owner || fix);
    },
    async explainRepeat(steps) {
      const repairs = listRepairs(steps);
      const isSame = (past: FileRepair) =>
        repairs.some((one) => one.node === past.node && getKey(one) === getKey(past));
      const past = repairs.length > 0 ? (await recall()).filter((one) => 'change' in one).findLast(isSame) : undefined;
      return (
        past && `${past.ticket} made the same repair to ${past.change.path} in the last 8 days, so a person must decide`
      );
    },
    async remember(ticket) {
      const repairs = ticket.phase === 'resolved' ? listApplied(ticket.applied) : [];
      if (repairs.length === 0) return;
      const fingerprints = listAllViolations(ticket).map(({ fingerprint }) => fingerprint);
      const added = repairs.map(
        (repair): PastRepair => ({ ...repair, ticket: ticket.id, at: instant(now()), fingerprints }),
      );
      const others = (await recall()).filter((past) => past.ticket !== ticket.id);
      await memory.write([...others, ...added].slice(-MAX_REMEMBERED));
    },
    async findReturned(violations, signal, of) {
      const at = instant(now());
      const fingerprints = violations.map(({ fingerprint }) => fingerprint);
      const inEffect = of
        ? listApplied(of.applied).map((repair) => ({ ...repair, ticket: of.id, at, fingerprints }))
        : [];
      const all = [...(await recall()).filter(({ ticket }) => !of || ticket === of.id), ...inEffect].reverse();
      // Replaced pods have new names, so an object is looked at whichever node fails.
      const pod = violations.findLast(({ target }) => target && target !== CLUSTER)?.target;
      for (const past of all.filter((one) => 'reverted' in one).slice(0, MAX_TRACED)) {
        const node = past.reverted.startsWith('configmap/') ? (pod ?? past.node) : past.reverted;
        const written = (await readComparison(open.observer, node, signal)).differences.find((one) =>
          undoes(one, past),
        );
        if (written)
          return { ...toWriterOrigin(past, written), ticket: past.ticket, at, change: toChangeSign(written) };
      }
      for (const past of all.filter((one) => 'object' in one).slice(0, MAX_TRACED))
        if ((await open.objectChanges?.readEffect(past.object.id, signal)) === 'absent')
          return { ...toObjectOrigin(past), ticket: past.ticket, at };
      const concerns = (past: PastRepair) =>
        violations.some(({ target, fingerprint }) => target === past.node || past.fingerprints.includes(fingerprint));
      const [found] = await match(open, all.filter((one) => 'change' in one).filter(concerns), signal);
      if (!found) return null;
      const { publication: _, ...origin } = await findOrigin(found, deps);
      return { ...origin, ticket: found.repair.ticket, at, change: toChangeSign(found.difference) };
    },
  };
}

const listObjectRepairs = (steps: readonly Step[]): readonly ObjectRepair[] =>
  steps.flatMap(({ target: node, change: { change, object } = {} }) =>
    object && change?.kind !== 'restart-rollout'
      ? { node, object: { id: object.id, name: object.name, owner: object.owner } }
      : [],
  );

const toObjectOrigin = ({ node, object: { name, owner } }: ObjectRepair): FileOrigin => ({
  node,
  path: name,
  owner: owner ? { kind: 'tool', name: owner, evidence: 'its metadata says so' } : null,
  fix: owner ? `make the same change in ${owner}, or it may bring the fault back` : null,
  patch: null,
});

/** Kubernetes records the time of a write in whole seconds, and a step is recorded just after it has run. */
const WRITE_SLACK_MS = 5_000;

const undoes = ({ name, changedAt, changedBy }: Difference, { reverted, ranAt }: Rollback): boolean =>
  parseObjectFact(name).object === reverted &&
  changedBy !== 'medic' &&
  changedAt !== undefined &&
  msBetween(changedAt, ranAt) < WRITE_SLACK_MS;

const toWriterOrigin = ({ node, reverted }: Rollback, { changedBy }: Difference): FileOrigin => ({
  node,
  path: reverted,
  owner: changedBy ? { kind: 'tool', name: changedBy, evidence: 'its managedFields say so', madeChange: true } : null,
  fix: changedBy ? `revert the change in what ${changedBy} applies, such as a commit in Git` : null,
  patch: null,
});

const listRemovedLines = (change: PathChange): readonly string[] =>
  change.kind === 'edit-file'
    ? listAddedLines({ ...change, edits: change.edits.map((edit) => ({ old: edit.new, new: edit.old })) })
    : [];

/** The same edit has the same key in whichever folder a node keeps the file. */
const getKey = ({ change }: FileRepair): string =>
  JSON.stringify([change.kind, change.path.split('/').at(-1), listRemovedLines(change), listAddedLines(change)]);

const keepDistinct = (repairs: readonly FileRepair[]): readonly FileRepair[] =>
  repairs.filter((one, at) => repairs.findIndex((other) => getKey(other) === getKey(one)) === at);

/** Another edit of the same file is not the same change. */
function reverts(change: PathChange, difference: Difference): boolean {
  const faulty = (difference.hunks ?? []).flatMap(({ current, comments = [], revert }) => [
    ...current,
    ...comments,
    ...(revert?.old.split('\n') ?? []),
  ]);
  return (
    difference.name === change.path &&
    !difference.wasHealthyWith &&
    restoresHealthyValue(change, {}, [difference]) &&
    listRemovedLines(change).every((line) => faulty.includes(line))
  );
}

const omitRemedies = ({ stop: _stop, fix: _fix, ...observed }: FileOwner): FileOrigin['owner'] => observed;

async function findOrigin(
  { repair: { node, host, change }, difference }: { readonly repair: FileRepair; readonly difference: Difference },
  { repository, groups, addresses }: RepairDeps,
): Promise<TracedOrigin> {
  const { path } = change;
  const { managedBy } = difference;
  const advice = managedBy?.fix ?? null;
  const owner = managedBy ? omitRemedies(managedBy) : null;
  const origin = { node, path, owner, fix: advice, patch: null };
  if (!repository || change.kind !== 'edit-file') return origin;
  const deployment = { path, hosts: [node, host, addresses.get(host) ?? host], groups };
  const built = await buildSourcePatch(change.edits, deployment, repository);
  if (!built.ok) return owner?.kind === 'tool' ? explainNoPatch(origin, built.why) : origin;
  const threat = owner?.kind === 'tool' ? `the next ${owner.name} run` : 'the next deployment';
  const offered = await offerPatch(origin, { patch: built.value, threat, subject: groups[0] ?? node }, repository);
  return owner?.kind === 'job' ? { ...offered, fix: `${offered.fix}. Also ${advice}` } : offered;
}
