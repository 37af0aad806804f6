import type { Finding } from './reader.js';

/** Matches awk features that start programs, open arbitrary files or reveal the environment. */
const UNSAFE_FEATURES =
  /\bsystem\s*\(|\bgetline\b|\b(ENVIRON|PROCINFO|SYMTAB|FUNCTAB|ARGV|ARGC|ARGIND)\b|@|\bfunc(tion)?\b|\\/;

/** Matches a counting loop such as `for (i = 1; i <= NF; i++)`. */
const COUNTING_LOOP =
  /\bfor\s*\(\s*(\w+)\s*=\s*\w+\s*;\s*\1\s*<=?\s*(\d{1,5}|[A-Za-z_]\w*)\s*;\s*(?:\1\s*\+\+|\+\+\s*\1)\s*\)/g;

/** The program must write no file and start no program, and its loops must terminate. */
export function checkAwkProgram(program: string): Finding {
  const code = stripLiterals(program);
  if (code === null || UNSAFE_FEATURES.test(code) || hasRedirect(code)) return 'unknown';
  return isBounded(code) && !/%[-+ 0#]*\d{5}/.test(program) ? 'reads' : { ask: 'the awk program may never finish' };
}

/** Maximum number of iterations across all loops in a program. */
const MAX_ITERATIONS = 1_000_000;

const WORD = /^[A-Za-z_]\w*/;
const BEFORE_EXPRESSION = /^(print|printf|return|in|else|exit|delete)$/;

/** Empties strings and regular expressions. Returns `null` if unsure, as when a `/` could also be division. */
function stripLiterals(program: string): string | null {
  let code = '';
  let last = '';
  const opened: string[] = [];
  for (let at = 0; at < program.length; ) {
    const rest = program.slice(at);
    const slash = rest.startsWith('/') ? classifySlash(last) : 'divides';
    if (slash === 'unclear') return null;
    const token = slash === 'begins' ? readRegexLiteral(rest) : readToken(rest);
    if (token === null) return null;
    at += token.length;
    if (/^#/.test(token)) continue;
    if (token === '(') opened.push(last);
    code += /^["/]./s.test(token) ? '""' : token;
    if (/^[ \t]+$/.test(token)) continue;
    last = token === ')' && /^(if|while|for)$/.test(opened.pop() ?? '') ? 'condition)' : token;
  }
  return code;
}

function readToken(rest: string): string | null {
  if (rest.startsWith('"')) return /^"(?:[^"\\\n]|\\.)*"/s.exec(rest)?.[0] ?? null;
  return /^(#[^\n]*|[ \t]+|[A-Za-z_]\w*|\d+(\.\d+)?|\+\+|--)/.exec(rest)?.[0] ?? rest.charAt(0);
}

/** Reads a regular expression literal. Rejects a slash inside brackets, which awk implementations parse differently. */
const readRegexLiteral = (rest: string): string | null => {
  const pattern = /^\/(?:[^/\\\n]|\\.)*\//.exec(rest)?.[0] ?? null;
  return pattern && /\[[^\]]*$/.test(pattern) ? null : pattern;
};

/** Determines the meaning of a slash. It is division after a value, and starts a regular expression elsewhere. */
function classifySlash(last: string): 'divides' | 'begins' | 'unclear' {
  if (last === 'condition)' || last === '++' || last === '--') return 'unclear';
  if (WORD.test(last)) return BEFORE_EXPRESSION.test(last) ? 'begins' : 'divides';
  return /^[\d")\]$]/.test(last) ? 'divides' : 'begins';
}

/** Detects `print > file` and `print | command`. A `>` in parentheses or outside an action is a comparison. */
function hasRedirect(code: string): boolean {
  if (/\|/.test(code.replaceAll('||', ''))) return true;
  let braces = 0;
  let parentheses = 0;
  for (const character of code) {
    if (character === '{') braces += 1;
    else if (character === '}') braces -= 1;
    else if (character === '(') parentheses += 1;
    else if (character === ')') parentheses -= 1;
    else if (character === '>' && braces > 0 && parentheses === 0) return true;
  }
  return false;
}

/** Every loop must run over an array or count to a fixed bound, and no string may double on each line. */
function isBounded(code: string): boolean {
  // Reject `while` and `do` loops, which may never end, and strings that double in size, which can exhaust memory.
  if (/\b(while|do)\b/.test(code) || code.split(/[;{}\n]/).some(isStringDoubling)) return false;
  const counted = [...code.matchAll(COUNTING_LOOP)];
  const rounds = counted.reduce((product, [, , bound]) => product * (Number(bound) || 1), 1);
  if (rounds > MAX_ITERATIONS || (counted.length > 0 && /=\s*\w+[ \t]+\w/.test(code))) return false;
  const rest = code.replace(COUNTING_LOOP, '').replace(/\bfor\s*\(\s*\w+\s+in\s+\w+\s*\)/g, '');
  if (/\bfor\b/.test(rest)) return false;
  const fixed = counted.flatMap(([, variable = '', bound = '']) =>
    /^\d/.test(bound) ? [variable] : [variable, bound],
  );
  return (
    fixed.every((name) => !hasAssignmentTo(rest, name)) && !(fixed.includes('NF') && /\$[^=;}]*[^=!<>]=[^=]/.test(rest))
  );
}

function isStringDoubling(statement: string): boolean {
  const [, name = '', value = ''] = /(\w+)\s*=(?!=)(.*)$/.exec(statement) ?? [];
  return (value.match(/\w+/g) ?? []).filter((word) => word === name).length > 1;
}

const hasAssignmentTo = (code: string, name: string): boolean =>
  new RegExp(`\\b${name}\\s*([-+*/%^]?=[^=]|\\+\\+|--)|(\\+\\+|--)\\s*${name}\\b`).test(code);
