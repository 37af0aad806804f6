import { type CommandClassifier, EVERY_PROGRAM } from '../classifier.js';
import { getQueryAccess } from '../classifiers/restricted-paths.js';
import { literal } from '../shell/words.js';
import { buildSubcommandClassifiers, type Finding, type ReadOnlySpec } from './reader.js';

/** The host on which git reads a service's source. There, git ignores the repository's own configuration. */
export const SOURCE_HOST = 'source';

/** The same for the repository in `configSource`. */
export const CONFIG_SOURCE_HOST = 'config-source';

export const isGitHost = (host: string | null): boolean => host === SOURCE_HOST || host === CONFIG_SOURCE_HOST;

/** A path outside the repository would make `git diff` compare arbitrary files on the machine. */
function checkRepositoryArgument(text: string): Finding {
  const path = text.replace(/^[^:]*:/, '');
  if (/^\/|(^|\/)\.\.(\/|$)/.test(text) || /^\/|(^|\/)\.\.(\/|$)/.test(path)) return 'unknown';
  return getQueryAccess(literal(`/source/${path}`)) === 'open' ? 'reads' : { ask: `${path} may contain secrets` };
}

/** Matches git format strings without `%G`, which runs an external program to verify signatures. */
const FORMAT = /^(?!.*%G)/s;

const DIFF: ReadOnlySpec = {
  flags: 'pubwMRtri',
  digits: true,
  longs: [
    ...['patch', 'no-patch', 'stat', 'shortstat', 'numstat', 'name-only', 'name-status', 'summary', 'raw', 'minimal'],
    ...['ignore-all-space', 'ignore-space-change', 'ignore-blank-lines', 'word-diff', 'find-renames', 'no-renames'],
    ...['no-color', 'exit-code', 'quiet', 'function-context', 'text', 'full-index', 'abbrev'],
  ],
  values: { 'U S G unified diff-filter abbrev relative': 'text' },
  operands: [checkRepositoryArgument],
};

const LOG: ReadOnlySpec = {
  ...DIFF,
  flags: `${DIFF.flags}sEFP`,
  longs: [
    ...(DIFF.longs ?? []),
    ...['oneline', 'merges', 'no-merges', 'first-parent', 'reverse', 'graph', 'decorate', 'no-decorate', 'follow'],
    ...['all', 'branches', 'tags', 'abbrev-commit', 'date-order', 'topo-order', 'pickaxe-regex', 'no-notes'],
  ],
  values: {
    ...DIFF.values,
    'n L max-count skip since until after before author committer grep date decorate': 'text',
    'format pretty': FORMAT,
  },
};

const REF_LISTING: ReadOnlySpec = {
  longs: ['all', 'tags', 'always', 'long', 'contains', 'list'],
  operands: [checkRepositoryArgument],
};

const SUBCOMMANDS: Readonly<Record<string, ReadOnlySpec>> = {
  'log, show': LOG,
  diff: DIFF,
  grep: {
    flags: 'niEFGPwlLchHIvop',
    digits: true,
    longs: [
      'count',
      'ignore-case',
      'line-number',
      'word-regexp',
      'name-only',
      'all-match',
      'and',
      'or',
      'not',
      'heading',
    ],
    values: { 'e A B C m max-count max-depth': 'text' },
    operands: ['text', checkRepositoryArgument],
  },
  blame: { flags: 'wMCslef', longs: ['date'], values: { 'L date': 'text' }, operands: [checkRepositoryArgument] },
  'ls-tree': { flags: 'rtdlz', longs: ['name-only', 'name-status', 'long'], operands: [checkRepositoryArgument] },
  'cat-file': { flags: 'pts', operands: [checkRepositoryArgument], maxOperands: 2 },
  'rev-parse': {
    longs: ['short', 'verify', 'quiet', 'abbrev-ref'],
    values: { short: 'text' },
    operands: [checkRepositoryArgument],
  },
  'rev-list, merge-base': { ...LOG, longs: [...(LOG.longs ?? []), 'count', 'is-ancestor', 'left-right'] },
  'describe, name-rev': REF_LISTING,
  'for-each-ref': { values: { 'sort format count contains points-at': FORMAT }, operands: ['text'] },
};

/** These apply only on a git host. Elsewhere, a repository's configuration could run any program. */
export const GIT_CLASSIFIERS: readonly CommandClassifier[] = buildSubcommandClassifiers(
  'git',
  { order: 'mixed' },
  SUBCOMMANDS,
).map((row) => ({
  ...row,
  classify: (argv, host, inventory) => {
    const [program, ...words] = argv.words.filter(({ text }, at) => at !== 1 || text !== '--no-pager');
    if (!isGitHost(host) || !program || words[0]?.text.startsWith('-')) return null;
    return row.classify({ ...argv, words: [program, ...words] }, host, inventory);
  },
}));

/** That host is Medic's own machine, of which `configSource` grants only the repository. */
export const CONFIG_SOURCE_GUARD: CommandClassifier = {
  program: EVERY_PROGRAM,
  classify(argv, host, inventory) {
    if (host !== CONFIG_SOURCE_HOST) return null;
    const line = argv.words.map(({ text }) => text).join(' ');
    const isRead =
      /^(head|tail)( -n)?( -?\d+)?$/.test(line) ||
      (line.startsWith('git ') && GIT_CLASSIFIERS.some((row) => row.classify(argv, host, inventory)?.kind === 'read'));
    const isRedirected = argv.reads.length > 0 || argv.writes.some((path) => path !== '/dev/null');
    return isRead && !isRedirected
      ? null
      : {
          kind: 'forbidden',
          reason: `only \`git\` commands that read no secret file run on ${host}, piped to \`head\` or \`tail\` at most`,
        };
  },
};
