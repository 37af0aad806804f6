import type { Target } from '../domain/ids.js';
import type { Influence } from './classifier.js';
import type { Classification } from './classify.js';
import type { Member, QuorumState } from './quorum-state.js';

/**
 * Returns everything that a repair step may affect. If the effect of its command is unknown, assumes that it takes down
 * `target` and every cluster member named in the command. If the command computes the names at run time, assumes that
 * it takes down all members.
 *
 * @param host - The host on which a shell command runs. The members on that host are assumed to go down too.
 */
export function getBlastRadius(
  { worst: verdict, parts }: Classification,
  target: Target,
  quorum: QuorumState,
  host?: string,
): Influence {
  if (verdict.kind !== 'mutate') return { touches: [], takesAway: [] };
  const { influence } = verdict;
  if (!influence.unknown) return influence;
  const texts = parts.map(({ text }) => text);
  const onHost = quorum.members.filter((member) => host !== undefined && member.host === host);
  const isAffected = (member: Member) =>
    influence.anything || member.id === target || onHost.includes(member) || isNamedIn(texts, member);
  const members = quorum.members.filter(isAffected).map(({ id }) => id);
  return {
    ...influence,
    touches: distinct([...influence.touches, target, ...members]),
    takesAway: distinct([...influence.takesAway, ...members]),
  };
}

const distinct = (targets: readonly Target[]): Target[] => [...new Set(targets)];

/** Matches whole words: `tikv-1` is named in `docker restart tikv-1`, but not in `docker restart tikv-10`. */
const isNamedIn = (texts: readonly string[], { id, aka = [] }: Member): boolean =>
  [id, ...aka].some((name) => texts.some((text) => containsWholeWord(text, name)));

function containsWholeWord(text: string, name: string): boolean {
  for (let at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1))
    if (!/[\w-]/.test(`${text.charAt(at - 1)}${text.charAt(at + name.length)}`)) return true;
  return false;
}
