const KEEP_NOTE =
  /\b(do not|don't|never) (remove|revert|undo|delete|change|touch|start)|\b(deliberate|intentional|on purpose)/i;

/** Checks whether a comment in a file or a firewall rule asks its reader to leave the change in place. */
export const asksToKeep = (text: string): boolean => KEEP_NOTE.test(text);
