import type { Change } from '../../domain/changes/change.js';
import type { Comparison, Difference } from '../../domain/drift/comparison.js';
import { asksToKeep } from '../../domain/text/keep-note.js';
import { isWithin } from '../../policy/classifiers/paths.js';
import { buildRevertEdits } from '../rank/changed-lines.js';
import type { RankedDifference } from '../rank/rank.js';
import type { Suspect } from './explain.js';

/** The changes that restore the healthy state, or the reason why a person has to act. */
export type Revert = { readonly changes: readonly Change[] } | { readonly whyNot: string };

const MAX_CHANGES = 8;

/** Plans how to revert a suspect, followed by a restart if the node needs one. */
export function planRevert(suspect: Suspect, comparison: Comparison): Revert {
  if (suspect.some(isMarkedDeliberate)) return { whyNot: 'a comment marks the change as deliberate' };
  if (suspect.some(concernsEncryption))
    return { whyNot: 'the change affects encryption, and data may already have been written with the new setting' };
  const changes: Change[] = [];
  for (const member of orderMembers(suspect)) {
    const revert = revertDifference(member, comparison);
    if ('whyNot' in revert) return revert;
    changes.push(...revert.changes);
  }
  const appliesAtStart = suspect.some(({ difference }) => comparison.dependencies.startFiles.includes(difference.name));
  if (comparison.process === 'failing' || appliesAtStart) changes.push({ kind: 'control-unit', operation: 'restart' });
  return changes.length <= MAX_CHANGES ? { changes } : { whyNot: `reverting it takes more than ${MAX_CHANGES} steps` };
}

/** Checks whether a firewall rule's comment, or a comment that was added with the edit, asks to keep the change. */
const isMarkedDeliberate = ({ difference, lines }: RankedDifference): boolean =>
  difference.current !== null && [difference.name, ...lines.flatMap(({ hunk }) => hunk.current)].some(asksToKeep);

const concernsEncryption = ({ difference, lines }: RankedDifference): boolean =>
  /encrypt|master.?key/i.test(
    [difference.kind === 'setting' ? difference.name : '', ...lines.flatMap(({ current }) => current)].join(),
  );

/**
 * Orders a suspect's differences for reverting, and drops those that reverting another one already fixes. Additions are
 * removed first, because they may be in the way, and a directory is restored before its contents.
 */
function orderMembers(suspect: Suspect): readonly RankedDifference[] {
  const covers = (outer: Difference, inner: Difference) =>
    outer.name === inner.name
      ? (outer.kind === 'mount' && inner.kind !== 'mount') ||
        (outer.kind === 'entry' && outer.current !== null && inner.kind !== 'entry' && inner.kind !== 'mount') ||
        (outer.current === null && inner.current === null && rank(outer) < rank(inner))
      : inner.name.startsWith('/') && isWithin(inner.name, outer.name) && restoresDescendants(outer, inner);
  return suspect
    .filter(({ difference }) => !suspect.some((other) => covers(other.difference, difference)))
    .toSorted(
      (a, b) =>
        Number(b.difference.healthy === null) - Number(a.difference.healthy === null) ||
        a.difference.name.length - b.difference.name.length,
    );
}

/** Ranks the differences for one missing path. `file` comes first, because it includes the content to restore. */
const rank = ({ kind }: Difference): number => (kind === 'file' ? 0 : kind === 'entry' ? 1 : 2);

const restoresDescendants = (outer: Difference, inner: Difference): boolean =>
  outer.kind === 'mount' ||
  (outer.kind === 'entry' && (outer.movedTo !== undefined || outer.healthy?.startsWith('symlink') === true)) ||
  (outer.kind === 'owner' && inner.kind === 'owner' && (outer.descendants ?? 0) > 0);

function revertDifference(ranked: RankedDifference, { dependencies }: Comparison): Revert {
  const { kind, name, healthy, current, descendants = 0 } = ranked.difference;
  const one = (change: Change): Revert => ({ changes: [change] });
  switch (kind) {
    case 'file':
    case 'program':
    case 'entry':
      return revertPath(ranked, dependencies.dataDirs);
    case 'route':
    case 'routing-rule':
    case 'address':
    case 'neighbour':
    case 'qdisc':
    case 'iptables':
    case 'nftables':
      return one({ kind: 'network', table: kind, operation: current === null ? 'add' : 'delete', entry: name });
    case 'listener':
    case 'lock': {
      const [, unit] = /^unit (\S+)$/.exec(current ?? '') ?? [];
      return unit
        ? one({ kind: 'control-unit', unit, operation: 'stop' })
        : {
            whyNot:
              'the process that holds the port or lock is not a systemd unit, so Medic could not restart it after stopping it',
          };
    }
    case 'job':
      if (healthy !== null || name === '/etc/crontab')
        return { whyNot: 'the scheduled job may also do other work that has to continue' };
      return one(
        name.startsWith('/') ? { kind: 'move', path: name } : { kind: 'control-unit', unit: name, operation: 'stop' },
      );
    case 'mount':
      return healthy === null && dependencies.dataDirs.some((directory) => isWithin(directory, name))
        ? { whyNot: "the new file system may now hold the node's data" }
        : one(revertMount(ranked.difference));
    case 'attribute': {
      const added = (['i', 'a'] as const).filter((flag) => current !== 'none' && current?.includes(flag));
      return { changes: added.map((attribute) => ({ kind: 'set-attribute', path: name, attribute, on: false })) };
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
    case 'unit':
      return revertContainerMemory(name, Number(healthy), Number(current)) ?? NO_TYPED_CHANGE;
    case 'space':
    case 'account':
    case 'certificate':
    case 'clock':
      return NO_TYPED_CHANGE;
  }
}

const NO_TYPED_CHANGE: Revert = { whyNot: 'Medic has no reversible step that restores the healthy value' };

/** `Memory` is a container's limit in bytes, or 0 if it has none. */
function revertContainerMemory(name: string, healthy: number, current: number): Revert | null {
  if (name !== 'Memory' || current === 0) return null;
  if (healthy === 0) return { whyNot: 'the container has to be created again to remove its memory limit' };
  return healthy > current ? { changes: [{ kind: 'set-memory-limit', bytes: healthy }] } : null;
}

function revertMount({ name: path, healthy, current }: Difference): Change {
  if (current === null) return { kind: 'mount', path, operation: 'mount' };
  const listOptions = (mount: string) => mount.split(' ')[2]?.split(',') ?? [];
  const lifted = Object.entries({ ro: 'rw', noexec: 'exec' })
    .filter(([option]) => listOptions(current).includes(option) && !listOptions(healthy ?? '').includes(option))
    .map(([, opposite]) => opposite);
  return lifted.length > 0
    ? { kind: 'mount', path, operation: 'remount', options: lifted.join() }
    : { kind: 'mount', path, operation: 'unmount' };
}

function revertPath({ difference, lines }: RankedDifference, dataDirs: readonly string[]): Revert {
  const { kind, name: path, healthy, current, movedTo } = difference;
  const isDataMovedAway = dataDirs.includes(path) && current === null && movedTo !== undefined;
  if (dataDirs.some((directory) => isWithin(path, directory)) && !isDataMovedAway)
    return { whyNot: "it is part of the node's data, which Medic never creates, edits or removes" };
  if (healthy === null) return { changes: [{ kind: 'move', path }] };
  if (kind === 'file' && current !== null) {
    const edits = buildRevertEdits(lines);
    return edits ? { changes: [{ kind: 'edit-file', path, edits }] } : REDACTED;
  }
  const restored = restorePath(difference);
  const isInTheWay = current !== null && !(current.startsWith('symlink') && healthy.startsWith('symlink'));
  return 'changes' in restored && isInTheWay ? { changes: [{ kind: 'move', path }, ...restored.changes] } : restored;
}

const REDACTED: Revert = { whyNot: 'the lines contain a secret, which snapshots do not keep' };

function restorePath({ kind, name: path, healthy, movedTo, permissions, hunks }: Difference): Revert {
  if (movedTo !== undefined) return { changes: [{ kind: 'move', path: movedTo, to: path }] };
  const [, to] = /^symlink to (.+)$/s.exec(healthy ?? '') ?? [];
  if (to !== undefined) return { changes: [{ kind: 'set-symlink', path, to }] };
  if (permissions && healthy === 'directory') return { changes: [{ kind: 'create-directory', path, ...permissions }] };
  if (!permissions || kind !== 'file') return { whyNot: 'Medic has no saved copy to restore' };
  const content = hunks?.[0]?.revert?.new;
  return content === undefined
    ? REDACTED
    : { changes: [{ kind: 'create-file', path, content: `${content}\n`, ...permissions }] };
}
