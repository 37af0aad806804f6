import type * as bash from 'unbash';
import { forEachChild } from 'unbash';
import { expandWord, type KnownVariables, MAX_EXPANSIONS } from './expand.js';
import { isPidLookup, readWord } from './words.js';

/**
 * Returns the known variables for each iteration of a loop over literal words, such as `for i in 0 1 2`. Returns `null`
 * if the words or the variable's value are known only at run time.
 *
 * @param script - The whole script, because a variable can be changed from anywhere (`trap 'i=3' DEBUG`).
 */
export function listLoopIterations(
  loop: bash.For,
  script: bash.SyntaxNode,
  known: KnownVariables,
): readonly KnownVariables[] | null {
  const name = loop.name.value;
  // Accept only lower-case variable names, because upper-case ones may be special shell variables, such as RANDOM.
  if (!loop.wordlist?.length || !/^[a-z][a-z0-9_]*$/.test(name)) return null;
  const values = loop.wordlist.map((word) => expandWord(word, known));
  if (!values.every((texts) => texts !== null) || values.flat().length > MAX_EXPANSIONS) return null;
  if (
    someNode(script, (node) => canModifyVariable(node, name)) ||
    someNode(loop.body, (node) => isLoopOver(node, name))
  )
    return null;
  return values.flat().map((value) => new Map([...known, [name, value]]));
}

/** Returns the glob or PID lookup in loops such as `for f in /var/log/*.log` or `for p in $(pgrep tikv)`. */
export function getLoopPattern(loop: bash.For, script: bash.SyntaxNode): string | null {
  const [only, more] = loop.wordlist ?? [];
  if (!only || more || someNode(script, (node) => canModifyVariable(node, loop.name.value))) return null;
  if (isPidLookup(only.text)) return only.text;
  const word = readWord(only);
  return !word.dynamic && word.multi && word.text.startsWith('/') ? word.text : null;
}

/** Builtins that set variables named in their arguments or in a script that they run. */
const SETTERS = ['read', 'eval', 'trap', 'export', 'unset'];

function canModifyVariable(node: bash.SyntaxNode, name: string): boolean {
  const isGuardedName = (other: string) => other === name || other === 'IFS';
  switch (node.type) {
    case 'Assignment':
    case 'FileDescriptorVariable':
      return isGuardedName(node.name);
    case 'ParameterExpansion':
      return (
        node.operation?.type === 'Default' && node.operation.operator.endsWith('=') && isGuardedName(node.parameter)
      );
    case 'Word':
      return SETTERS.includes(node.value);
    default:
      return false;
  }
}

const isLoopOver = (node: bash.SyntaxNode, name: string): boolean => node.type === 'For' && node.name.value === name;

function someNode(node: bash.SyntaxNode, predicate: (node: bash.SyntaxNode) => boolean): boolean {
  if (predicate(node)) return true;
  let found = false;
  forEachChild(node, (child) => {
    found ||= someNode(child, predicate);
  });
  return found;
}
