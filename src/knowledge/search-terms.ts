import type { Options } from 'minisearch';

export const FIELDS = ['title', 'symptoms', 'cause', 'node', 'cure', 'text'] as const;
const BOOST = { title: 3, symptoms: 4, cause: 3, node: 4, cure: 1.5, text: 1 };
const MAX_TYPOS = 6;
const PLAIN_WORD = /^[a-zA-Z\d]+$/;

/** Returns the number of typos allowed in a word. Names such as tikv-2 and tikv-3 must match exactly. */
const countAllowedTypos = (word: string): number =>
  /\d/.test(word) || word.length < 6 ? 0 : Math.min(MAX_TYPOS, Math.round(word.length * 0.2));

const toWordSet = (words: string): ReadonlySet<string> => new Set(words.split(/\s+/));
const STOP_WORDS = toWordSet(`a about after all an and any are as at be been before but by can cannot did do does for
  from had has have how i if in into is it its may more no not of on only or our should since so than that the their
  then there this to too was we were what when where which while why will with you your`);
/** Words that any alert or runbook may contain, whatever it is about. Plurals are implied. */
const COMMON_WORDS = toWordSet(`above alert below bin check cluster com critical down error etc expected fail failed
  failing failure firing high host hour http incident instance issue job label last less lib log low many minute ms node
  now one out over problem run runbook running second server service severity state status time up usr value var warning`);

export const SEARCH_OPTIONS: Options<Record<string, string | number>> = {
  fields: [...FIELDS],
  tokenize,
  processTerm: normalizeTerm,
  searchOptions: {
    boost: BOOST,
    tokenize: tokenizeQuery,
    fuzzy: countAllowedTypos,
    prefix: (word) => word.length > 3 && !/\d/.test(word),
  },
};

/** Drops words such as `the`, unless there are no others. */
function tokenizeQuery(text: string): string[] {
  const words = tokenize(text);
  const kept = words.filter((word) => !STOP_WORDS.has(word.toLowerCase()));
  return kept.length > 0 ? kept : words;
}

/** A metric with its value or labels, as in `db.read_only = 1`. The parts of its name match by chance. */
const METRIC = /(?<![\w.:])(?=\w{1,100}[._:])[\w.:]{2,200}\w(?= ?[=<>{[]| != )/g;

/** Lists the words that say what went wrong. `names` only say where, and short numbers match by chance. */
export function listSpecificWords(text: string, names: readonly string[]): string[] {
  const places = new Set(tokenize(names.join(' ').toLowerCase()));
  const isCommon = (word: string) =>
    [STOP_WORDS, COMMON_WORDS, places].some((words) => words.has(word) || words.has(word.replace(/s$/, '')));
  const lower = text.toLowerCase();
  return [...new Set([...tokenize(lower.replace(METRIC, ' ')), ...(lower.match(METRIC) ?? [])])].filter(
    (word) => !isCommon(word) && !/^\d{0,2}[a-z]?$/.test(word),
  );
}

/** A fast pre-filter. It accepts every term that the search could match, with a few false positives. */
export function createTermFilter(searchText: string): (term: string) => boolean {
  const words = tokenize(searchText)
    .map(normalizeTerm)
    .map((word) => ({ word, typos: countAllowedTypos(word) }));
  return (term) =>
    words.some(
      ({ word, typos }) =>
        term.startsWith(word) ||
        (typos > 0 && Math.abs(term.length - word.length) <= typos && lacksFewLetters(term, word, typos)),
    );
}

function lacksFewLetters(term: string, word: string, limit: number): boolean {
  let missing = 0;
  for (let at = 0; at < word.length && missing <= limit; at += 1) if (!term.includes(word.charAt(at))) missing += 1;
  return missing <= limit;
}

const WORD_SEGMENTER = new Intl.Segmenter(undefined, { granularity: 'word' });
/** Scripts that do not put spaces between words. */
const UNSPACED_SCRIPTS = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Thai}]/u;

/** Tokenizes text. `tikv-2` is indexed as one word and also by its parts, so `tikv` matches it. */
function tokenize(text: string): string[] {
  const names = text.match(/[\p{L}\p{N}][\p{L}\p{N}\p{M}._:/-]*/gu) ?? [];
  return names.flatMap((name) => {
    if (PLAIN_WORD.test(name)) return name;
    const whole = name.replace(/(?<![._:/-])[._:/-]+$/, '');
    if (UNSPACED_SCRIPTS.test(whole))
      return [...WORD_SEGMENTER.segment(whole)].flatMap((part) => (part.isWordLike ? part.segment : []));
    const parts = whole.split(/[._:/-]+/).filter((part) => part.length > 1);
    return parts.length > 1 || parts[0] !== whole ? [whole, ...parts] : [whole];
  });
}

/**
 * Character added to the start of compound names in the index, as in `#node-17`, so that a prefix search for `node`
 * does not scan thousands of them. Their documents are still found, because `node` is also indexed separately.
 */
const COMPOUND_MARK = '#';

function normalizeTerm(term: string): string {
  if (PLAIN_WORD.test(term)) return term.toLowerCase();
  const plain = term.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();
  return /[._:/-]/.test(plain) ? `${COMPOUND_MARK}${plain}` : plain;
}

export const termToWord = (term: string): string => term.replace(COMPOUND_MARK, '');
