/** Parses a reply of alternating names and values, as returned by `CONFIG GET` and `SENTINEL MASTERS`. */
export function parseReplyPairs(reply: unknown): ReadonlyMap<string, string> {
  const replyItems = Array.isArray(reply) ? reply.map(String) : [];
  return new Map(replyItems.flatMap((word, index) => (index % 2 === 0 ? [[word, replyItems[index + 1] ?? '']] : [])));
}

/** Parses a list of replies that each consist of alternating names and values. */
export const parseReplyPairsList = (reply: unknown): readonly ReadonlyMap<string, string>[] =>
  Array.isArray(reply) ? reply.map(parseReplyPairs) : [];
