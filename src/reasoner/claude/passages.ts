/** Every entry must hold, and an entry holds if any of its words does. An empty condition always holds. */
export type Condition = readonly (readonly string[])[];

/** A part of a prompt that is sent only where it applies. */
export interface Passage {
  readonly text: string;
  readonly when: Condition;
}

/** Parses a condition such as `hosts network|disks`. */
const parseCondition = (text: string): Condition => text.split(' ').map((entry) => entry.split('|'));

export const holds = (when: Condition, words: ReadonlySet<string>): boolean =>
  when.every((entry) => entry.some((word) => words.has(word)));

const MARKER = /^<!-- ([\w |-]+) -->\s*$/;

/** Splits a text at `<!-- CONDITION -->` and `<!-- end -->`. A comment with any other word is ordinary text. */
export function splitPassages(text: string, knownWords: ReadonlySet<string>): Passage[] {
  const passages = [{ text: '', when: [] as Condition }];
  for (const line of text.split(/(?<=\n)/)) {
    const marker = MARKER.exec(line)?.[1];
    const when = marker === undefined ? null : marker === 'end' ? [] : parseCondition(marker);
    const last = passages.at(-1);
    if (when?.flat().every((word) => knownWords.has(word))) passages.push({ text: '', when });
    else if (last) last.text += line;
  }
  return passages.filter((passage) => passage.text !== '');
}

/** Returns a text with all of its passages. */
export const removeMarkers = (text: string): string =>
  text
    .split('\n')
    .filter((line) => !MARKER.test(line))
    .join('\n');
