import type { Finding } from './reader.js';

/**
 * Checks that a jq filter terminates, loads no file and does not reveal the environment. Strings are checked too,
 * because they can contain filters.
 */
export function checkJqFilter(filter: string): Finding {
  if (/(?<![.\w"])(import|include|input_filename|get_search_list|modulemeta|\$__prog_args)\b/.test(filter))
    return 'unknown';
  if (/(?<![.\w])env\b|\$ENV\b|\$__loc__/.test(filter))
    return { ask: 'the jq filter prints environment variables, which may contain secrets' };
  return isBounded(filter) ? 'reads' : { ask: 'the jq filter may never finish' };
}

function isBounded(filter: string): boolean {
  if (/(?<![.\w"])(repeat|while|until|def)\b/.test(filter)) return false;
  if (/(?<![.\w"])recurse\s*\(/.test(filter)) return false;
  const ranges = [...filter.matchAll(/(?<![.\w"])range\s*\(([^)]*)\)?/g)];
  if (!ranges.every(([, of = '']) => /^\s*(\d{1,5}\s*;\s*)?(\d{1,5}|length)\s*$/.test(of))) return false;
  const rounds = ranges.reduce((product, [, of = '']) => product * (Number(of.replace(/^.*;/, '')) || 1), 1);
  if (rounds > 1_000_000 || (/\b(reduce|foreach)\b/.test(filter) && /\.\s*\+\s*\./.test(filter))) return false;
  // Reject filters that multiply by a large number or use a large array index. Repeating a string or growing an array
  // in this way can exhaust memory.
  return !/\*\s*(\d{5}|\d+e|\.\.)|\d{5}\s*\*|\d+e\d+\s*\*|\[\s*(\d{6}|\d+e)/i.test(filter);
}
