import type * as bash from 'unbash';
import type { Refusal } from './text.js';

/**
 * Allows only plain numbers wherever bash evaluates arithmetic. Bash re-evaluates variables as expressions and runs
 * substitutions in their subscripts, so `x='a[$(reboot)]'; echo $((x))` reboots.
 */
export function checkArithmetic(node: bash.SyntaxNode): Refusal | null {
  switch (node.type) {
    case 'ArithmeticWord':
      return isNumber(node.value) ? null : refuse(node.value);
    case 'ArithmeticCommandExpansion':
      return refuse(node.text);
    case 'ArithmeticExpansion':
    case 'ArithmeticCommand':
      return node.expression ? null : refuse(node.type === 'ArithmeticCommand' ? node.body : node.text);
    case 'Assignment':
      return node.index ? checkIndex(node.index) : null;
    case 'ParameterExpansion':
      return (node.index ? checkIndex(node.index) : null) ?? checkSlice(node.operation);
    case 'TestBinary':
      return /^-(eq|ne|lt|le|gt|ge)$/.test(node.operator) ? (checkWord(node.left) ?? checkWord(node.right)) : null;
    case 'TestUnary':
      return /^-[vR]$/.test(node.operator) ? refuse(`${node.operator} ${node.operand.text}`) : null;
    default:
      return null;
  }
}

function checkSlice(operation: bash.ParameterOperation | undefined): Refusal | null {
  if (operation?.type !== 'Slice') return null;
  return checkWord(operation.offset) ?? (operation.length ? checkWord(operation.length) : null);
}

const checkIndex = (index: bash.Word): Refusal | null => (/^[@*]$/.test(index.text) ? null : checkWord(index));

/** Checks the raw text, because quoting does not stop bash from evaluating a word as arithmetic. */
const checkWord = (word: bash.Word): Refusal | null => (isNumber(word.text) ? null : refuse(word.text));

const isNumber = (text: string): boolean => /^\s*-?\d+\s*$/.test(text);

const refuse = (text: string): Refusal => ({
  code: 'MEDIC_POLICY_DYNAMIC_COMMAND',
  reason: `arithmetic on \`${text}\` is not allowed, because bash would evaluate its value as code; use plain numbers only`,
});
