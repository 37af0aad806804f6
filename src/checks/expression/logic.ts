import { buildProgram } from './runtime.js';
import type { Scope } from './scope.js';
import type { Translation } from './translation.js';

type Evaluate = (scope: Scope) => unknown;

/**
 * Builds a function that evaluates the generated CEL code. The outermost `&&` and `||` are evaluated directly, because
 * calling the CEL library would take longer than evaluating a typical condition. Throws the library's `TypeError` if
 * the code fails type checking.
 */
export function buildEvaluator(code: string, translation: Translation): Evaluate {
  // Compile the whole expression only to type-check its operands. The compiled program is discarded.
  if (translation.logic.has(code)) buildProgram(code, translation.operations);
  return buildOperand(code, translation);
}

function buildOperand(code: string, translation: Translation): Evaluate {
  const logic = translation.logic.get(code);
  if (!logic) return translation.shortcuts.get(code) ?? buildProgram(code, translation.operations);
  let program: Evaluate | undefined;
  const evaluateLeft = buildOperand(logic.left, translation);
  const evaluateRight = buildOperand(logic.right, translation);
  const decisive = logic.operator === '||';
  return (scope) => {
    const left = catchError(evaluateLeft, scope);
    if (left === decisive) return decisive;
    const right = evaluateRight(scope);
    if (right === decisive || (right === !decisive && left === right)) return right;
    if (right === !decisive && left instanceof Error) throw left;
    // An operand has the wrong type. Run the expression through the CEL library so that it reports the error.
    program ??= buildProgram(code, translation.operations);
    return program(scope);
  };
}

function catchError(evaluate: Evaluate, scope: Scope): unknown {
  try {
    return evaluate(scope);
  } catch (error) {
    return error;
  }
}
