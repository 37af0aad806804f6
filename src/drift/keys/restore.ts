import { identifyChanges, type KeyChange, listKeyChanges, type Version } from './key-changes.js';
import { getLineStart, hasOwnLines, type Setting, type Span, toWholeLines } from './setting.js';

export interface RestoreInput {
  readonly healthy: Version;
  readonly current: Version;
  /** Every change from `healthy` to `current`. */
  readonly changes: readonly KeyChange[];
  /** Returns `null` if the text does not parse. */
  readonly parse: (text: string) => Setting | null;
}

/**
 * Returns the current text with a group of changes undone, in its current layout. Each edit is checked by parsing the
 * result, which must differ from the healthy file by exactly the other changes. Returns `null` if no edit passes.
 */
export function restoreKeys(group: readonly KeyChange[], input: RestoreInput): string | null {
  const [removed, added] = [group.filter(({ healthy }) => healthy), group.filter(({ healthy }) => !healthy)];
  const [old, now] = [removed[0]?.healthy, added[0]?.current];
  const inPlace = group.length === 2 && old && now && tryEdits(listReplacements(old, now, input), group, input);
  if (inPlace) return inPlace.current.text;
  const getStart = ({ healthy }: KeyChange) => healthy?.entry?.start ?? 0;
  const restored = removed.toSorted((a, b) => getStart(a) - getStart(b));
  // Restore before deleting, so that no table is left empty on the way. That fails if both have the same key.
  return (
    undoInOrder([...restored, ...added], input) ?? (old && now ? undoInOrder([...added, ...restored], input) : null)
  );
}

function undoInOrder(changes: readonly KeyChange[], input: RestoreInput): string | null {
  let state: RestoreInput | null = input;
  for (const wanted of changes) {
    const id = identifyChanges([wanted]);
    const change: KeyChange | undefined =
      state === input ? wanted : state.changes.find((one) => identifyChanges([one]) === id);
    state = change ? tryEdits(listEdits(change, state), [change], state) : null;
    if (!state) return null;
  }
  return state.current.text;
}

interface Edit extends Span {
  readonly text: string;
}

function tryEdits(edits: readonly Edit[], undone: readonly KeyChange[], input: RestoreInput): RestoreInput | null {
  const expected = identifyChanges(input.changes.filter((change) => !undone.includes(change)));
  const lineBreak = input.current.text.includes('\r\n') ? '\r\n' : '\n';
  for (const { start, end, text: replacement } of edits) {
    const text =
      input.current.text.slice(0, start) + replacement.replace(/\r?\n/g, lineBreak) + input.current.text.slice(end);
    const root = input.parse(text);
    const changes = root && listKeyChanges(input.healthy, { text, root });
    if (changes && identifyChanges(changes) === expected) return { ...input, current: { text, root }, changes };
  }
  return null;
}

/** Lists the edits that might undo a change, smallest first. Which one is valid depends on the format and the layout. */
function listEdits(change: KeyChange, input: RestoreInput): readonly Edit[] {
  const { healthy, current, parents } = change;
  return [
    ...(healthy && current ? listReplacements(healthy, current, input) : []),
    ...(current?.entry ? listDeletions(current.entry, parents.current, input.current.text) : []),
    ...(healthy?.entry ? listInsertions(healthy, change, input) : []),
    ...listReplacements(parents.healthy, parents.current, input),
  ];
}

const getColumn = (text: string, offset: number): number => offset - getLineStart(text, offset);
const getIndent = (text: string, offset: number): string =>
  text.slice(getLineStart(text, offset), offset).replace(/\S/g, ' ');

/** Copies text from the healthy file, and shifts its continuation lines as if its key had the given indentation. */
function copyHealthy(span: Span, key: Span, indent: string, { text }: Version): string {
  const oldIndent = new RegExp(`\n[ \t]{0,${getColumn(text, key.start)}}`, 'g');
  return text.slice(span.start, span.end).replace(oldIndent, `\n${indent}`);
}

function listReplacements(old: Setting, now: Setting, { healthy, current }: RestoreInput): readonly Edit[] {
  if (!old.entry || !now.entry) return [];
  const indent = getIndent(current.text, now.entry.start);
  const whole = toWholeLines(healthy.text, old.entry);
  return [
    ...(old.body && now.body ? [{ ...now.body, text: copyHealthy(old.body, old.entry, indent, healthy) }] : []),
    { ...now.entry, text: copyHealthy(old.entry, old.entry, indent, healthy) },
    { ...toWholeLines(current.text, now.entry), text: healthy.text.slice(whole.start, whole.end) },
  ];
}

function listDeletions(entry: Span, parent: Setting, text: string): readonly Edit[] {
  const siblings = parent.children.flatMap((child) => child.entry ?? []);
  const next = siblings.find(({ start }) => start >= entry.end);
  const previous = siblings.findLast(({ end }) => end <= entry.start);
  return [
    ...(hasOwnLines(text, entry) ? [toWholeLines(text, entry)] : []),
    ...(next ? [{ start: entry.start, end: next.start }] : []),
    ...(previous ? [{ start: previous.end, end: entry.end }] : []),
    entry,
  ].map((span) => ({ ...span, text: '' }));
}

/** Lists the ways to put a setting back: next to its old neighbours, at the start of its parent, or at either end. */
function listInsertions(old: Setting, { parents }: KeyChange, { healthy, current }: RestoreInput): readonly Edit[] {
  const { entry } = old;
  if (!entry) return [];
  const { text } = current;
  const copy = (indent: string) => copyHealthy(entry, entry, indent, healthy);
  const insert = (at: number, added: string): Edit => ({ start: at, end: at, text: added });
  const insertLine = (at: number, indent: string) => insert(at, `${indent}${copy(indent)}\n`);
  const beside = (neighbour: Setting | undefined, side: 'after' | 'before'): readonly Edit[] => {
    const span = neighbour?.entry;
    if (!span) return [];
    const indent = getIndent(text, span.start);
    const comma = hasOwnLines(text, span) ? `,\n${indent}` : ',';
    return side === 'after'
      ? [insertLine(toWholeLines(text, span).end, indent), insert(span.end, comma + copy(indent))]
      : [insert(span.start, `${copy(indent)}\n${indent}`), insert(span.start, copy(indent) + comma)];
  };
  const listKept = (isWanted: (span: Span) => boolean) =>
    parents.healthy.children.flatMap((one) => (one.entry && isWanted(one.entry) && parents.matches.get(one)) || []);
  const [earlier, later] = [listKept(({ end }) => end <= entry.start), listKept(({ start }) => start >= entry.end)];
  const isRepeat = ({ name }: Setting) => name === old.name;
  const parent = parents.current.body ?? parents.current.entry;
  const oldIndent = getIndent(healthy.text, entry.start);
  return [
    ...beside(earlier.findLast(isRepeat) ?? earlier.at(-1), 'after'),
    ...beside(later.find(isRepeat) ?? later[0] ?? parents.current.children[0], 'before'),
    ...(parent ? [insertLine(toWholeLines(text, { ...parent, end: parent.start }).end, oldIndent)] : []),
    ...(parent ? [insert(parent.start + 1, copy(''))] : []),
    insertLine(text.length, oldIndent),
    insertLine(0, oldIndent),
  ];
}
