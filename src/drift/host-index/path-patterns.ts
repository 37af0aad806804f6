/** The most paths that one pattern may stand for. They are all arguments of one `find`. */
export const MAX_EXPANSIONS = 300;

const CHOICE = /\{([^{}]*,[^{}]*)\}|\[([^\]/]+)\]|\/\*{2,}\//;
/** A negated or named class, or a sequence such as `{1..3}`. */
const UNSUPPORTED = /\[(?:[!^]|\[:)|\{[^{},]*\.\.[^{},]*\}/;

/**
 * Spells out `{a,b}`, `[ab]`, `[0-9]` and `**` as patterns whose only wildcards are `*` and `?`. A folder's name may have
 * brackets, so the pattern itself comes first. Returns `null` for another kind of wildcard, or beyond the limit.
 */
export function expandPattern(pattern: string): readonly string[] | null {
  if (UNSUPPORTED.test(pattern)) return null;
  const [done, waiting] = [new Set([pattern]), [pattern]];
  for (let next = waiting.pop(), count = 0; next !== undefined; next = waiting.pop()) {
    const found = CHOICE.exec(next);
    if (!found) done.add(next.replace(/(?<=.)\/+$/, ''));
    else for (const one of listChoices(found)) waiting.push(next.replace(CHOICE, () => one));
    count += found ? 0 : 1;
    if (count + waiting.length > MAX_EXPANSIONS) return null;
  }
  return [...done];
}

function listChoices([, words, characters]: RegExpExecArray): readonly string[] {
  if (words !== undefined) return [...new Set(words.split(','))];
  if (characters === undefined) return ['/', '/*/'];
  const spelledOut = characters.replace(/([ -~])-([ -~])/g, (_, from: string, to: string) => {
    const length = to.charCodeAt(0) - from.charCodeAt(0) + 1;
    return String.fromCharCode(...Array.from({ length }, (__, at) => from.charCodeAt(0) + at));
  });
  return [...new Set(spelledOut)];
}

/** The settings have refused any pattern that cannot be expanded, except Medic's own paths, which are literal. */
export const expandPatterns = (patterns: readonly string[]): readonly string[] =>
  patterns.flatMap((pattern) => expandPattern(pattern) ?? pattern);
