import { toOneLine } from '../domain/text/plain-text.js';
import { normalizeName } from './metadata-fields.js';
import type { DocumentSection } from './sections.js';

/** The most text that one query returns, besides the outline. */
export const MAX_OPENED_BYTES = 16_384;
const MAX_PART_BYTES = 6_144;
const MAX_OUTLINE_LINES = 60;
const MAX_SHOWN_OF_LONG = 100;
const MAX_TITLE_LENGTH = 70;

interface Part extends DocumentSection {
  readonly number: number;
}

export interface Selection {
  readonly text: string;
  readonly shown: number;
  readonly total: number;
}

/**
 * Selects as many whole sections as fit, with an outline of what is left out. Returns `null` for an unknown section.
 *
 * @param section - A title or number, which includes its subsections, or a range of numbers.
 * @param about - Fills the rest of the room with the sections that best match these words.
 */
export function selectSections(
  sections: readonly DocumentSection[],
  { section, about }: { readonly section?: string; readonly about?: string },
): Selection | null {
  const parts = sections.flatMap(splitLongSection).map((part, at) => ({ ...part, number: at + 1 }));
  const asked = section ? findParts(parts, section) : [];
  if (section && asked.length === 0 && !about) return null;
  const scope = section && !about ? asked : parts;
  const chosen = new Set<Part>();
  const isLong = Buffer.byteLength(scope.map(({ text }) => text).join('')) > MAX_OPENED_BYTES;
  let room = MAX_OPENED_BYTES;
  for (const part of new Set([...asked, ...rankParts(scope, about ?? '')])) {
    if (Buffer.byteLength(part.text) > room || (isLong && chosen.size === MAX_SHOWN_OF_LONG)) continue;
    room -= Buffer.byteLength(part.text);
    chosen.add(part);
  }
  const texts = scope.flatMap((part, at) => {
    if (chosen.has(part)) return part.text;
    return at === 0 || chosen.has(scope[at - 1] as Part) ? `[left out from section ${part.number}]` : [];
  });
  const outline = chosen.size < scope.length ? [formatOutline(scope, chosen)] : [];
  return { text: [...outline, ...texts].join('\n\n'), shown: chosen.size, total: parts.length };
}

/** From best to worst: code blocks and lines with all that is indented below them, lines, and runs of words. */
const PIECES = [
  /(?:^(```|~~~)[\s\S]*?^\1.*|.+)(?:\n+[ \t].*)*\n*|[\s\S]/gm,
  /[^\n]+\n*|\n/g,
  /.{1,1000}(?:\s|$)|.{1,1000}/gsu,
];

function splitText(text: string, depth = 0): string[] {
  const pattern = PIECES[depth];
  if (!pattern || Buffer.byteLength(text) <= MAX_OPENED_BYTES) return [text];
  return (text.match(pattern) ?? []).flatMap((piece) => splitText(piece, depth + 1));
}

function splitLongSection(section: DocumentSection): DocumentSection[] {
  const texts: string[] = [];
  for (const piece of splitText(section.text)) {
    const fits = Buffer.byteLength((texts.at(-1) ?? '') + piece) <= MAX_PART_BYTES;
    texts.push(fits ? (texts.pop() ?? '') + piece : piece);
  }
  // A continuation counts as the deepest kind of subsection.
  return texts.map((text, at) =>
    at === 0 ? { ...section, text } : { title: `${section.title} (continued)`, level: 7, text },
  );
}

function findParts(parts: readonly Part[], section: string): readonly Part[] {
  const [, from, to] = /^(\d+)(?:-(\d+))?$/.exec(section) ?? [];
  if (to) return parts.filter(({ number }) => number >= Number(from) && number <= Number(to));
  const first =
    (from && parts[Number(from) - 1]) || parts.find(({ title }) => normalizeName(title) === normalizeName(section));
  if (!first) return [];
  const end = parts.findIndex(({ number, level }) => number > first.number && level <= (first.level || 6));
  return parts.slice(first.number - 1, end === -1 ? undefined : end);
}

export const listWords = (text: string): string[] => [...new Set(text.toLowerCase().match(/[\p{L}\p{N}_-]{3,}/gu))];

const ACTION_TITLE = /\b(fix|mitigat|remed|resol|repair|recover|warning|caution|caveat|exception|gotcha|known|note)/i;
const WARNING = /\b(never|do not|don't|must not|unless|instead)\b/i;

/** A word counts for more the fewer sections have it. A warning may decide a plan without naming the symptom. */
function rankParts(parts: readonly Part[], about: string): readonly Part[] {
  if (about === '') return parts;
  const tests = [
    ...listWords(about).flatMap((word) => [
      ({ text }: Part) => text.toLowerCase().includes(word),
      ({ title }: Part) => title.toLowerCase().includes(word),
    ]),
    ({ title }: Part) => ACTION_TITLE.test(title),
    ({ text }: Part) => WARNING.test(text),
    ({ number }: Part) => number === 1 || number === parts.length,
  ];
  const scores = new Map<Part, number>();
  for (const found of tests.map((test) => parts.filter(test)))
    for (const part of found) scores.set(part, (scores.get(part) ?? 0) + Math.log(parts.length / found.length));
  return parts.toSorted((a, b) => (scores.get(b) ?? 0) - (scores.get(a) ?? 0));
}

/** If there are many sections, a line stands for a range of them. */
function formatOutline(parts: readonly Part[], chosen: ReadonlySet<Part>): string {
  const size = Math.ceil(parts.length / MAX_OUTLINE_LINES);
  const lines = ['Outline:'];
  for (let at = 0; at < parts.length; at += size) {
    const group = parts.slice(at, at + size);
    const ends = group.filter((_, index) => index === 0 || index === group.length - 1);
    const titles = ends.map(({ title }) => toOneLine(title, MAX_TITLE_LENGTH) || 'untitled').join(' ... ');
    const left = group.filter((part) => !chosen.has(part)).length;
    const mark = left === 0 ? '' : left === group.length ? ' [left out]' : ' [partly left out]';
    lines.push(`${ends.map(({ number }) => number).join('-')} ${titles}${mark}`);
  }
  return lines.join('\n');
}
