import { parse } from 'yaml';
import type { TextEdit } from '../domain/changes/change.js';
import type { RestoredFile } from '../domain/changes/prepared.js';
import { failure, type Result, success } from '../domain/result.js';
import { redact } from '../domain/text/redact.js';

type Pieces = RestoredFile['pieces'];

/** Turns edits into the new lines and the runs of old lines that make up the edited file. */
export function planComposeEdits(file: string, text: string, edits: readonly TextEdit[]): Result<Pieces> {
  const split = (part: string) => (part === '' ? [] : part.split('\n'));
  const lines = split(text.replace(/\n$/, ''));
  const placed = edits.map((edit) => {
    const old = split(edit.old);
    const starts =
      old.length === 0
        ? [lines.length]
        : [...lines.keys()].filter((at) => old.every((line, n) => lines[at + n] === line));
    return { start: starts.length === 1 ? (starts[0] ?? -1) : -1, count: old.length, added: split(edit.new) };
  });
  // Refused whether or not it matches, so that an edit cannot test a guess at a secret.
  if (edits.some(({ old }) => redact(old, { known: [] }).text !== old))
    return failure('an old text cannot contain a secret');
  const pieces: Pieces[number][] = [];
  let done = 0;
  for (const { start, count, added } of [
    ...placed.sort((a, b) => a.start - b.start),
    { start: lines.length, count: 0, added: [] },
  ]) {
    if (start < done)
      return failure(`each old text must be whole lines that occur once in ${file}, and overlap no other`);
    if (start > done) pieces.push({ start: done, count: start - done, isCrlf: false });
    pieces.push(...added);
    done = start + count;
  }
  if (!/\.ya?ml$/.test(file))
    return edits.some((edit) => /COMPOSE_|DOCKER_/.test(edit.new))
      ? failure("an edit cannot set Compose's own variables")
      : success(pieces);
  const edited = pieces.flatMap((one) =>
    typeof one === 'string' ? one : lines.slice(one.start, one.start + one.count),
  );
  const [before, after] = [listImports(text), listImports(edited.join('\n'))];
  if (!after) return failure(`${file} would not be valid YAML`);
  return after.every((one) => before?.includes(one))
    ? success(pieces)
    : failure('an edit cannot make Compose read other files');
}

/** Compose reads these files, or downloads them, merely to resolve the project. */
function listImports(text: string): readonly string[] | null {
  const found: string[] = [];
  try {
    JSON.stringify(parse(text, { logLevel: 'error' }), (key, value) => {
      if (/^(include|extends|env_file|label_file)$/.test(key)) found.push(JSON.stringify([key, value]));
      return value;
    });
  } catch {
    return null;
  }
  return found;
}
