import { posix } from 'node:path';
import { toCanonicalJson } from '../../domain/canonical.js';
import { type Change, isFirewalldTable, isRecreation } from '../../domain/changes/change.js';
import { type Comparison, type Dependencies, type Difference, isReplacedData } from '../../domain/drift/comparison.js';
import { listSoleHolders, nameProcess } from '../../domain/drift/processes.js';
import { isWithin } from '../../policy/classifiers/paths.js';
import { isNeededPath } from '../rank/path-signals.js';
import type { RankedDifference } from '../rank/rank.js';
import { getRemovedBits, isData, OWNER_BITS, parseHoldingUnit, parseMount } from '../values.js';
import { planActivation } from './activation.js';
import { isRouteOf, type Suspect } from './explain.js';
import { findObjection } from './objections.js';
import { revertContainer } from './revert-container.js';
import { hasAllValues, mayRestoreWhole, planEdits, REDACTED } from './revert-edits.js';

/** One recursive `chown` or `chmod`. `covers` lists the differences that it fixes, which need no steps of their own. */
interface TreeRevert {
  readonly change: Change;
  readonly covers: readonly Difference[];
}

/** If more paths than this in a data directory need a `chown` (or a `chmod`), one recursive command is used. */
const MAX_SINGLE_STEPS = 3;

/**
 * Plans a recursive `chown` or `chmod` for each data directory in which many files have a changed owner or mode.
 *
 * @param differences - Sorted with the most suspicious first. The first is used to verify the repair, so if it is a
 *   changed mode, it is left for a separate step that restores the exact mode.
 */
function planTreeReverts(differences: readonly Difference[], { dataDirs, user }: Dependencies): readonly TreeRevert[] {
  return dataDirs.flatMap((directory) => {
    const inside = differences.filter(({ name }) => isWithin(name, directory));
    const owners = inside.filter(({ kind, healthy }) => kind === 'owner' && healthy === user);
    const modes = inside.filter((path) => path.kind === 'mode' && getRemovedBits(path) & OWNER_BITS);
    const reverts: TreeRevert[] = [];
    if (user !== null && owners.length > MAX_SINGLE_STEPS)
      reverts.push({
        change: { kind: 'set-owner', path: findCommonPath(owners), owner: user, recursive: true },
        covers: owners,
      });
    if (modes.length > MAX_SINGLE_STEPS)
      reverts.push({
        change: { kind: 'grant-owner-access', path: findCommonPath(modes) },
        covers: modes.filter((mode) => mode !== differences[0]),
      });
    return reverts;
  });
}

function findCommonPath(differences: readonly Difference[]): string {
  let path = differences[0]?.name ?? '/';
  for (const { name } of differences) while (!isWithin(name, path)) path = posix.dirname(path);
  return path;
}

export type Revert = { readonly changes: readonly Change[] } | { readonly whyNot: string };

const one = (change: Change): Revert => ({ changes: [change] });

const MAX_CHANGES = 8;

export function planRevert(suspect: Suspect, comparison: Comparison): Revert {
  const objection = findObjection(suspect, comparison);
  if (objection !== null) return { whyNot: objection };
  const plan = planChanges(suspect, comparison);
  if ('whyNot' in plan) return plan;
  const changes = [...listJobStops(suspect, plan.changes), ...plan.changes];
  const activation = planActivation(
    suspect.map(({ difference, lines }) =>
      lines.length > 0 ? { ...difference, hunks: lines.map(({ hunk }) => hunk) } : difference,
    ),
    comparison,
  );
  if (activation && !changes.some(isRecreation)) changes.push(activation);
  return changes.length <= MAX_CHANGES
    ? { changes }
    : { whyNot: `reverting the change takes more than ${MAX_CHANGES} steps` };
}

type NodeState = Pick<Comparison, 'differences' | 'dependencies' | 'process' | 'processes' | 'container'>;

/** Plans the steps that give each difference its healthy value, without a reload or restart. */
export function planChanges(suspect: Suspect, comparison: NodeState): Revert {
  const keepsVolume = suspect.some(
    ({ difference }) => difference.filledBy || (difference.kind === 'mount' && difference.current !== null),
  );
  if (keepsVolume && comparison.differences.some(({ current }) => isReplacedData(current)))
    return { whyNot: "the node's data is not on the file system that is mounted now" };
  const trees = planTreeReverts(
    suspect.map(({ difference }) => difference),
    comparison.dependencies,
  );
  const covered = trees.flatMap(({ covers }) => covers);
  const changes: Change[] = [];
  for (const member of orderMembers(suspect).filter(({ difference }) => !covered.includes(difference))) {
    const revert = revertDifference(member, comparison);
    if ('whyNot' in revert) return revert;
    // A new container has all of the definition's healthy values.
    if (revert.changes.some(isRecreation)) return revert;
    // One process may hold both the port and the lock, and can be ended only once.
    const isEnded = (change: Change) =>
      'pid' in change && changes.some((other) => 'pid' in other && other.pid === change.pid);
    changes.push(...revert.changes.filter((change) => !isEnded(change)));
  }
  changes.push(...trees.map(({ change }) => change));
  changes.sort((a, b) => getPhase(a) - getPhase(b));
  return { changes };
}

/** A job that would restore the fault is stopped first, so that it cannot run between two steps. */
function listJobStops(suspect: Suspect, planned: readonly Change[]): readonly Change[] {
  const stops = suspect.flatMap(({ difference }) => difference.managedBy?.stop ?? []);
  const keys = [...planned, ...stops].map(toCanonicalJson);
  return stops.filter((stop, at) => keys.indexOf(toCanonicalJson(stop)) === planned.length + at);
}

/** An immutable or append-only flag blocks every other change to its path, so it is cleared first and set last. */
const getPhase = (change: Change): number => (change.kind === 'set-attribute' ? (change.on ? 1 : -1) : 0);

/**
 * Sorts related changes into the order in which to revert them. A change is dropped if reverting another one also
 * undoes it. Additions are removed first, because they may block a restore, and a directory is restored before its
 * contents. A path's owner is restored before its mode, because `chown` clears the set-user-ID bit.
 */
function orderMembers(suspect: Suspect): readonly RankedDifference[] {
  if (suspect[0].difference.filledBy) return [suspect[0]];
  const covers = (outer: Difference, inner: Difference) =>
    outer.kind === 'address'
      ? isRouteOf(inner, outer) && inner.name.includes(' proto kernel ')
      : outer.name === inner.name
        ? (outer.kind === 'mount' && inner.kind !== 'mount') ||
          (outer.kind === 'entry' && outer.current !== null && inner.kind !== 'entry' && inner.kind !== 'mount') ||
          (outer.current === null && inner.current === null && rank(outer) < rank(inner))
        : inner.name.startsWith('/') && isWithin(inner.name, outer.name) && restoresDescendants(outer, inner);
  return suspect
    .filter(({ difference }) => !suspect.some((other) => covers(other.difference, difference)))
    .toSorted(
      (a, b) =>
        Number(b.difference.healthy === null) - Number(a.difference.healthy === null) ||
        a.difference.name.length - b.difference.name.length ||
        Number(b.difference.kind === 'owner') - Number(a.difference.kind === 'owner'),
    );
}

/** Only a deleted path's lowest-ranked difference is reverted. `file` is lowest, as it has the content. */
const rank = ({ kind }: Difference): number => (kind === 'file' ? 0 : kind === 'entry' ? 1 : 2);

const restoresDescendants = (outer: Difference, inner: Difference): boolean =>
  outer.kind === 'mount' ||
  (outer.kind === 'entry' && (outer.movedTo !== undefined || outer.healthy?.startsWith('symlink') === true)) ||
  (outer.kind === 'owner' && inner.kind === 'owner' && (outer.descendants ?? 0) > 0);

function revertDifference(ranked: RankedDifference, comparison: NodeState): Revert {
  const { dependencies } = comparison;
  const { kind, name, healthy, current, descendants = 0 } = ranked.difference;
  if (ranked.difference.definesContainer) return NO_TYPED_CHANGE;
  switch (kind) {
    case 'unit': {
      const found = revertContainer(ranked.difference, comparison);
      return found && 'kind' in found ? one(found) : (found ?? NO_TYPED_CHANGE);
    }
    case 'file':
    case 'program':
    case 'entry':
    case 'data':
      return revertPath(ranked, dependencies.dataDirs);
    case 'route':
    case 'routing-rule':
    case 'address':
    case 'neighbour':
    case 'qdisc':
    case 'iptables':
    case 'nftables':
    case 'ipset':
    case 'nft-set':
      if (kind.startsWith('nft') && isFirewalldTable(name.split(' ')[1]))
        return { whyNot: 'firewalld manages this nftables table, so it must be changed with `firewall-cmd`' };
      return one({ kind: 'network', table: kind, operation: current === null ? 'add' : 'delete', entry: name });
    case 'listener':
    case 'lock': {
      const unit = parseHoldingUnit(current);
      return unit ? one({ kind: 'control-unit', unit, operation: 'stop' }) : endHolder(ranked, comparison);
    }
    case 'job':
      if (healthy !== null || name === '/etc/crontab')
        return { whyNot: 'the scheduled job may also do other work that has to continue' };
      return one(
        name.startsWith('/') ? { kind: 'move', path: name } : { kind: 'control-unit', unit: name, operation: 'stop' },
      );
    case 'mount':
      return revertMount(ranked.difference, dependencies.dataDirs);
    case 'space':
      return freeSpace(ranked.difference, comparison);
    case 'attribute': {
      const has = (flags: string | null, flag: string) => flags !== 'none' && flags?.includes(flag) === true;
      const changed = (['i', 'a'] as const).filter((flag) => has(healthy, flag) !== has(current, flag));
      const restore = (attribute: 'i' | 'a') => ({ path: name, attribute, on: has(healthy, attribute) });
      return { changes: changed.map((flag) => ({ kind: 'set-attribute', ...restore(flag) })) };
    }
    default:
  }
  if (healthy === null || current === null) return NO_TYPED_CHANGE;
  switch (kind) {
    case 'owner':
      return one({ kind: 'set-owner', path: name, owner: healthy, recursive: descendants > 0 });
    case 'mode':
      return one({ kind: 'set-mode', path: name, mode: healthy });
    case 'limit':
      return one({ kind: 'set-process-limit', resource: name, value: healthy });
    case 'interface': {
      const [device = '', setting] = name.split(' ');
      return one({ kind: 'set-interface', device, setting: setting === 'mtu' ? 'mtu' : 'state', value: healthy });
    }
    case 'sysctl':
      return one({ kind: 'set-sysctl', name, value: healthy });
    case 'setting':
      return one({ kind: 'set-service-setting', name, value: healthy });
    case 'account':
    case 'certificate':
    case 'clock':
    case 'object':
      return NO_TYPED_CHANGE;
  }
}

/** Ending a process cannot be rolled back, so the node must be down, with an error that points to the port or lock. */
function endHolder({ difference, message }: RankedDifference, { process, processes }: NodeState): Revert {
  const holders = (processes?.others ?? []).filter(({ holds = [] }) =>
    holds.some((held) => held.kind === difference.kind && 'name' in held && held.name === difference.name),
  );
  const [holder, ...more] = holders.filter(({ parent }) => !holders.some(({ pid }) => pid === parent));
  if (!holder || more.length > 0) return { whyNot: 'it cannot tell which one process holds the port or lock' };
  return process === 'failing' && message !== null
    ? one({ kind: 'signal-process', pid: holder.pid, program: holder.program, signal: 'TERM' })
    : { whyNot: `no error shows that the node failed on it, and ending ${nameProcess(holder)} cannot be rolled back` };
}

const NO_TYPED_CHANGE: Revert = { whyNot: 'Medic has no reversible step that restores the healthy value' };

function revertMount({ name: path, healthy, current }: Difference, dataDirs: readonly string[]): Revert {
  if (current === null) return one({ kind: 'mount', path, operation: 'mount' });
  const lifted = Object.entries({ ro: 'rw', noexec: 'exec' })
    .filter(([option]) => parseMount(current).options.includes(option) && !parseMount(healthy).options.includes(option))
    .map(([, opposite]) => opposite);
  if (lifted.length > 0) return one({ kind: 'mount', path, operation: 'remount', options: lifted.join() });
  return dataDirs.some((directory) => isWithin(directory, path) || isWithin(path, directory))
    ? { whyNot: "the new file system may now hold the node's data" }
    : one({ kind: 'mount', path, operation: 'unmount' });
}

/** Matches the paths of files that a database or a backup is likely to need, wherever they are. */
const POSSIBLE_DATA =
  /\.(sst|raftlog|blob|rewrite|wal|snap|db|rdb|aof|ibd|img)$|\/\d+\.log$|backup|swap|\/(db|wal)(\/|$)/i;

/**
 * Plans a step that frees space by moving away the data that filled a file system. The data stays on the host, on the
 * file system that contains Medic's own folder. If the data is a deleted file, ends the one child that has it open.
 */
function freeSpace({ name, filledBy }: Difference, { dependencies, processes }: NodeState): Revert {
  if (!filledBy) return NO_TYPED_CHANGE;
  const { path, isNewAndClosed, heldBy, isDeleted, example = '' } = filledBy;
  // A deleted log is of no more use to the node, even though its scripts or settings name the path.
  const isNeeded = isDeleted ? isData(path, dependencies) : isNeededPath(path, dependencies);
  const isSpare = !isNeeded && !POSSIBLE_DATA.test(posix.join(path, example));
  if (isDeleted) {
    const { holder } = listSoleHolders(processes).find((held) => held.path === path) ?? {};
    const opener = heldBy && heldBy !== 'unknown' ? heldBy : 'a process';
    return isSpare && holder
      ? one({ kind: 'signal-process', pid: holder.pid, program: holder.program, signal: 'TERM' })
      : { whyNot: `${opener} still has the deleted file ${path} open, and ending or restarting it may not be safe` };
  }
  if (name === '/') return NO_TYPED_CHANGE;
  return isNewAndClosed && isSpare
    ? one({ kind: 'move', path })
    : { whyNot: `${path} may still be needed and cannot safely be moved` };
}

function revertPath(ranked: RankedDifference, dataDirs: readonly string[]): Revert {
  const { difference } = ranked;
  const { kind, name: path, healthy, current, movedTo } = difference;
  const isDataMovedAway = dataDirs.includes(path) && current === null && movedTo !== undefined;
  if (isData(path, { dataDirs }) && !isDataMovedAway)
    return { whyNot: "the path is part of the node's data, which Medic never creates, edits or removes" };
  if (healthy === null) return one({ kind: 'move', path });
  if (kind === 'file' && current !== null) {
    if (!difference.hunks) return NO_TYPED_CHANGE;
    const plan = planEdits(ranked);
    if ('edits' in plan) return one({ kind: 'edit-file', path, edits: plan.edits });
    return mayRestoreWhole(ranked) ? one({ kind: 'restore-file', path }) : plan;
  }
  // If a log file was replaced by something else, such as a directory, just move that away. The process then recreates
  // the log file.
  if (healthy === 'file' && current !== null && path.endsWith('.log')) return one({ kind: 'move', path });
  const restored = restorePath(difference);
  if (restored === REDACTED && current === null && hasAllValues(difference)) return one({ kind: 'restore-file', path });
  const isInTheWay = current !== null && !(current.startsWith('symlink') && healthy.startsWith('symlink'));
  return 'changes' in restored && isInTheWay ? { changes: [{ kind: 'move', path }, ...restored.changes] } : restored;
}

function restorePath({ kind, name: path, healthy, movedTo, permissions, hunks }: Difference): Revert {
  if (movedTo !== undefined) return one({ kind: 'move', path: movedTo, to: path });
  const [, to] = /^symlink to (.+)$/s.exec(healthy ?? '') ?? [];
  if (to !== undefined) return one({ kind: 'set-symlink', path, to });
  if (permissions && healthy === 'directory') return one({ kind: 'create-directory', path, ...permissions });
  if (!permissions || (kind !== 'file' && !hunks)) return { whyNot: 'Medic has no saved copy to restore' };
  if (hunks?.length === 0) return one({ kind: 'create-file', path, content: '', ...permissions });
  const content = hunks?.[0]?.revert?.new;
  return content === undefined ? REDACTED : one({ kind: 'create-file', path, content: `${content}\n`, ...permissions });
}
