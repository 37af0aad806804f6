import { type Comparison, NETWORK_KINDS, type NeighbourChanges } from '../../domain/drift/comparison.js';
import { instant } from '../../domain/ids.js';
import { redact } from '../../domain/text/redact.js';
import type { Collection } from '../snapshot/collect.js';
import { describeDifference, listChangedLines } from './render.js';

const LIMITS = { changes: 4, lines: 8, chars: 300 };

/** Describes a node for another service's ticket, with the node's own secrets masked. */
export function describeToNeighbours(
  { process, startedAt, differences }: Comparison,
  { snapshot, clock, secrets }: Collection,
): NeighbourChanges {
  const mask = (text: string) => redact(text, { known: secrets }).text.slice(0, LIMITS.chars);
  const changed = differences
    .filter(({ basis }) => basis === 'snapshot')
    .map((difference) => ({
      text: describeDifference(difference),
      lines: listChangedLines(difference)
        .slice(0, LIMITS.lines + 1)
        .fill('and more', LIMITS.lines),
      at: difference.changedAt,
      ...(NETWORK_KINDS.includes(difference.kind) && { isHostWide: true as const }),
    }));
  // A node that stays healthy soon has a snapshot with the change in it. The file's time still shows it then.
  const written = snapshot.dependencies.startFiles
    .filter((path) => !differences.some(({ name }) => name === path))
    .flatMap((path) => {
      const inode = snapshot.inodes[path];
      return inode ? { text: `${path} was written`, lines: [], at: instant(inode.changedAtMs - clock.offsetMs) } : [];
    })
    .sort((a, b) => b.at.localeCompare(a.at));
  const changes = [changed, written].flatMap((list): NeighbourChanges['changes'] => {
    const omitted = list.slice(LIMITS.changes);
    const at = omitted
      .map((one) => one.at)
      .sort()
      .at(-1);
    return omitted.length > 0 ? [...list.slice(0, LIMITS.changes), { text: 'and more', lines: [], at }] : list;
  });
  return {
    isFailing: process === 'failing',
    startedAt,
    changes: changes.map((one) => ({ ...one, text: mask(one.text), lines: one.lines.map(mask) })),
  };
}
