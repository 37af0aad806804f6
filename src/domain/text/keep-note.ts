const KEEP_NOTE =
  /\b(do not|don't|never|must not)( be)? ((re)?(move|start|mount)|revert|undo|delete|change|touch|stop|kill|interrupt|un(mask|mount|block)|re-?enable|roll(ed)? back)|\b(deliberate|intentional|on purpose)/i;

export const asksToKeep = (text: string): boolean => KEEP_NOTE.test(text);

/** Returns the words with which a text asks for something to be left as it is. */
export const findKeepNote = (text: string): string | undefined => KEEP_NOTE.exec(text)?.[0];
