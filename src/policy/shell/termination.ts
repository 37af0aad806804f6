import type * as bash from 'unbash';

const MAX_WORDS = 1_000;

export function getUnboundedReason(node: bash.SyntaxNode): string | null {
  switch (node.type) {
    case 'ArithmeticFor':
      return 'a C-style for loop may never end';
    case 'While':
      return isLineReadLoop(node) ? null : `the \`${node.kind}\` loop may never end`;
    case 'Word':
      return countExpandedWords(node.text) > MAX_WORDS
        ? `\`${node.text}\` expands to more than ${MAX_WORDS} words`
        : null;
    default:
      return null;
  }
}

/** `while read -r line` ends with its input, unless it reopens the input on each iteration or only polls it. */
function isLineReadLoop({ kind, clause }: bash.While): boolean {
  const [only, more] = clause.commands;
  if (kind !== 'while' || more || only?.command.type !== 'Command') return false;
  const { name, args, redirects } = only.command;
  if (name?.value !== 'read' || redirects.length > 0) return false;
  return args.every((argument) => !/^-[a-zA-Z]*[tnNu]/.test(argument.text));
}

/** Counts the words that brace expansion produces. For example, `{1..5}{a,b}` produces ten. */
function countExpandedWords(text: string): number {
  let wordCount = 1;
  for (const [group] of text.matchAll(/\{[^{}]*(,|\.\.)[^{}]*\}/g)) {
    const [, from, to] = /^\{(-?\d+)\.\.(-?\d+)/.exec(group) ?? [];
    wordCount *= from === undefined ? group.split(',').length : Math.abs(Number(to) - Number(from)) + 1;
  }
  return wordCount;
}

/** Returns the iteration count of a loop such as `for i in $(seq 5)`, or `Infinity` if it is decided at run time. */
export function countIterations({ wordlist }: bash.For): number {
  const [only, more] = wordlist ?? [];
  const [, first = '1', last] = /^(?:\$\(|`)\s*seq\s+(?:(\d{1,6})\s+)?(\d{1,6})\s*[)`]$/.exec(only?.text ?? '') ?? [];
  return last === undefined || more ? Number.POSITIVE_INFINITY : Math.max(0, Number(last) - Number(first) + 1);
}
