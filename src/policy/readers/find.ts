import type { CommandClassifier, Word } from '../classifier.js';
import { explainArguments } from './explain.js';
import { classifyBySpec, type ReadOnlySpec, toOptionSpec } from './reader.js';

/** The `find` options that only search and print. Excludes `-delete`, `-fprint` and similar. */
const FIND: ReadOnlySpec = {
  dashes: 'one',
  longs: [
    'empty',
    'print',
    'print0',
    'ls',
    'o',
    'or',
    'a',
    'and',
    'not',
    'H',
    'L',
    'P',
    'xdev',
    'mount',
    'daystart',
    'prune',
    'quit',
    'readable',
    'depth',
    'nouser',
    'nogroup',
    'executable',
  ],
  values: {
    'name iname path ipath regex iregex regextype wholename lname type xtype size mtime mmin atime amin ctime cmin newermt newerct user group uid gid perm maxdepth mindepth links inum fstype samefile printf':
      'text',
    'newer anewer cnewer': 'place',
  },
  dashValues: ['perm'],
  operands: ['place'],
};

/** Classifier for `find`. Commands started by `-exec` are classified separately. */
export const FIND_CLASSIFIER: CommandClassifier = {
  program: 'find',
  classify: (argv, _, inventory) => classifyBySpec({ ...argv, words: withoutExec(argv.words) }, FIND, inventory),
  explain: (argv) => explainArguments({ ...argv, words: withoutExec(argv.words) }, toOptionSpec(FIND)),
};

function withoutExec(words: readonly Word[]): readonly Word[] {
  const start = words.findIndex(({ text }) => /^-(exec|execdir)$/.test(text));
  if (start < 0) return words;
  const length = words.slice(start).findIndex(({ text }) => /^[;+]$/.test(text));
  return length < 0 ? words : [...words.slice(0, start), ...withoutExec(words.slice(start + length + 1))];
}
