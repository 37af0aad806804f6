import { describeOwner, type FileOrigin } from '../lasting/origin.js';
import { toSentence } from '../render/format-values.js';
import type { Ticket } from '../ticket/ticket.js';

/** Who owns a file that the ticket repairs, and what makes the repair last. */
export interface ShownOrigin extends FileOrigin {
  /** The owner and the evidence for it, in one sentence. */
  readonly text: string;
}

export const listOrigins = ({ origins = [] }: Ticket): readonly ShownOrigin[] =>
  origins.map(({ node, path, owner, fix, patch, link }) => ({
    node,
    path,
    owner,
    text: `${describeOwner(path, owner)}.`,
    fix: fix && toSentence(fix),
    patch,
    ...(link && { link }),
  }));

/** Joins the patches of a ticket's files. Returns `null` if there is none. */
export function getSourcePatch({ origins = [] }: Ticket): FileOrigin['patch'] {
  const patches = origins.flatMap(({ patch }) => patch ?? []);
  return patches[0] ? { ...patches[0], diff: [...new Set(patches.map(({ diff }) => diff))].join('') } : null;
}
