import { type Argv, type CommandClassifier, EVERY_PROGRAM, type Word } from '../classifier.js';
import { resolveRelativePath } from '../readers/reader.js';
import { literal } from '../shell/words.js';
import { getProgramName } from '../shell/wrappers.js';
import { getStaticPathPrefix, isWithin, normalisePath } from './paths.js';

export const DATA_SOURCES = '(from `dataDirs` or its own configuration)';

/**
 * Builds the classifier that forbids deleting or overwriting a service's data.
 *
 * @param listDirectories - Lists the data directories on a host. The host is `null` if a wrapper such as `ssh` runs the
 *   command elsewhere.
 */
export const buildDataGuard = (
  subject: string,
  listDirectories: (host: string | null) => readonly string[],
): CommandClassifier => ({
  program: EVERY_PROGRAM,
  classify(argv, host) {
    const directory = findDataDestruction(argv, listDirectories(host));
    if (directory === null) return null;
    const reason = `the command could delete or overwrite data in ${directory}, a data directory of ${subject} ${DATA_SOURCES}: an operator must do this manually`;
    return { kind: 'forbidden', reason };
  },
});

/** Returns the data directory at risk. Only redirections and the usual file tools are recognised. */
export function findDataDestruction(argv: Argv, directories: readonly string[]): string | null {
  const redirections = argv.writes.map((text) => ({ ...literal(text), dynamic: /[$`]/.test(text) }));
  const paths = [...redirections, ...listDestroyedPaths(argv.words)].map((word) =>
    resolveRelativePath(word, argv.folder),
  );
  return directories.find((directory) => paths.some((path) => canOverlap(path, directory))) ?? null;
}

function listDestroyedPaths(words: readonly Word[]): readonly Word[] {
  const program = getProgramName(words);
  const args = words.slice(1);
  const hasOption = (pattern: RegExp) => args.some(({ text }) => pattern.test(text));
  const operands = args.filter(({ text }) => !text.startsWith('-'));
  if (/^(rm|rmdir|unlink|shred|truncate|tee|fallocate|gzip|bzip2|xz)$/.test(program)) return operands;
  if (/^(cp|install|ln|rsync|scp|mv)$/.test(program)) {
    const removesSources = program === 'mv' || hasOption(/^--remove-source-files$/);
    const paths =
      program === 'rsync' ? args.filter((_, index) => !RSYNC_VALUE_OPTION.test(args[index - 1]?.text ?? '')) : args;
    return listCopyTargets(paths, { removesSources, mirrors: hasOption(/^(-T|--no-target-directory|--del\S*)$/) });
  }
  if (program === 'dd') return listOptionValues(args, /^of=/);
  if (program === 'sed') return hasOption(/^(-[a-zA-Z]*i|--in-place)/) ? operands.filter(isNotSedScript) : [];
  if (program === 'find')
    return hasOption(/^(-delete|(\S*\/)?(rm|shred|truncate|mv|unlink))$/) ? listFindRoots(args) : [];
  if (program === 'tar')
    return /^-?[a-zA-Z]*x/.test(args[0]?.text ?? '') || hasOption(/^(-[a-zA-Z]*x[a-zA-Z]*|--extract|--remove-files)$/)
      ? [
          ...operands,
          ...listOptionValues(args, /^--directory=/),
          ...(hasOption(/^(-[a-zA-Z]*C|--directory)/) ? [] : [literal('.')]),
        ]
      : [];
  return [];
}

/** These options take the next word as their value, which must not be mistaken for a source or destination. */
const RSYNC_VALUE_OPTION =
  /^(-[ef]|--((ex|in)clude(-from)?|files-from|filter|rsh|rsync-path|log-file|bwlimit|timeout|chown|chmod|port))$/;

const isNotSedScript = ({ text }: Word): boolean => !/^\/.*\/[dp]$/.test(text);

const listOptionValues = (args: readonly Word[], prefix: RegExp): readonly Word[] =>
  args.filter(({ text }) => prefix.test(text)).map((word) => ({ ...word, text: word.text.replace(prefix, '') }));

function listFindRoots(args: readonly Word[]): readonly Word[] {
  const rest = args.filter(({ text }) => !/^-[HLP]$/.test(text));
  const roots = rest.slice(
    0,
    rest.findIndex(({ text }) => /^[-(!]/.test(text)),
  );
  return roots.length > 0 ? roots : [literal('.')];
}

/** Copying from a data directory, as a backup does, overwrites nothing in that directory. */
function listCopyTargets(
  args: readonly Word[],
  { removesSources, mirrors }: { readonly removesSources: boolean; readonly mirrors: boolean },
): readonly Word[] {
  const operands = args.filter(({ text }) => !text.startsWith('-'));
  const named = args.find((_, index) => /^(-[a-zA-Z]*t|--target-directory)$/.test(args[index - 1]?.text ?? ''));
  const attached = listOptionValues(args, /^--target-directory=/);
  // `-t` names the destination for `cp` and `mv`, but preserves times for `rsync`. Treat both the word after it and the
  // last operand as possible destinations.
  const destinations = [...attached, ...(named ? [named] : []), ...(attached.length > 0 ? [] : operands.slice(-1))];
  const sources = operands.filter((word) => !destinations.includes(word));
  const copies = destinations.flatMap((destination) =>
    mirrors || sources.length === 0
      ? [destination]
      : sources.map((source) => ({
          text: `${destination.text}/${source.text.split('/').at(-1)}`,
          dynamic: destination.dynamic || source.dynamic,
          multi: destination.multi || source.multi,
        })),
  );
  return [...copies, ...(removesSources ? sources : [])];
}

function canOverlap(word: Word, directory: string): boolean {
  if (!word.text.startsWith('/')) return false;
  const fixed = getStaticPathPrefix(word);
  if (isWithin(fixed, directory)) return true;
  if (!isWithin(directory, fixed)) return false;
  // A glob such as `/var/lib/*.old` can match a name only if the name starts and ends with the literal text around the
  // wildcards.
  const depth = fixed === '/' ? 1 : fixed.split('/').length;
  const pattern = normalisePath(word.text).split('/')[depth];
  const name = directory.split('/')[depth] ?? '';
  if (pattern === undefined || word.dynamic || /[[(]/.test(pattern)) return true;
  const parts = pattern.split(/[*?]/);
  return name.startsWith(parts[0] ?? '') && name.endsWith(parts.at(-1) ?? '');
}
