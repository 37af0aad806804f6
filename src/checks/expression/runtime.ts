import { type ASTNode, Environment, EvaluationError } from '@marcbachmann/cel-js';
import { chargeSteps, type Scope } from './scope.js';
import { Metric, Unknown } from './value.js';

/** A part of an expression that is evaluated by Medic rather than by the CEL library. */
export type Operation = (values: readonly unknown[], scope: Scope) => unknown;

/**
 * The context for evaluating one CEL expression: its inputs (`scope`), and callbacks for the parts that Medic evaluates
 * itself (`operations`). The CEL library passes this object back whenever it reaches one of those parts.
 */
class Frame {
  constructor(
    readonly operations: readonly Operation[],
    readonly scope: Scope,
  ) {}
}

export const MAX_EXPRESSION_LENGTH = 4_000;

const PARSER = new Environment({
  unlistedVariablesAreDyn: true,
  limits: { maxAstNodes: 500, maxDepth: 40, maxListElements: 100, maxMapEntries: 100, maxCallArguments: 8 },
});

const RUNTIME = new Environment({ homogeneousAggregateLiterals: false, limits: { maxDepth: 2_000 } })
  .registerType('Metric', Metric)
  .registerType('Frame', Frame)
  .registerVariable('_frame', 'Frame');

function runOperation({ operations, scope }: Frame, index: bigint, ...values: unknown[]): unknown {
  chargeSteps(scope, 1);
  return operations[Number(index)]?.(values, scope);
}

for (const parameters of ['', ', dyn', ', dyn, dyn'])
  RUNTIME.registerFunction(`_run(Frame, int${parameters}): dyn`, runOperation);

/** The hooks that the CEL library passes to a macro. */
interface MacroHost {
  check(node: ASTNode, context: unknown): unknown;
  getType(name: string): unknown;
  run(node: ASTNode, context: unknown): unknown;
}

/** Returns `[value]`, or `[]` if the source's response lacks the value. */
export function tryValue(getValue: () => unknown): unknown[] {
  try {
    return [getValue()];
  } catch (error) {
    if (error instanceof Unknown && error.kind === 'absent') return [];
    throw error;
  }
}

// `_try(x)` must be a macro, because a function's argument would be evaluated, and throw, before the function ran.
RUNTIME.registerFunction('_try(ast): dyn', ({ args: [argument] }: { args: [ASTNode] }) => ({
  async: false,
  typeCheck(checker: MacroHost, _: unknown, context: unknown) {
    checker.check(argument, context);
    return checker.getType('dyn');
  },
  evaluate(evaluator: MacroHost, _: unknown, context: unknown) {
    return tryValue(() => evaluator.run(argument, context));
  },
}));

/** Parses an expression as the user wrote it. Throws the CEL library's `ParseError`. */
export const parseCel = (text: string): ASTNode => PARSER.parse(text).ast;

/** Returns the CEL code that runs the operation at `index` on at most two arguments. */
export const formatOperationCall = (index: number, args: readonly string[]): string =>
  `_run(${['_frame', index, ...args].join(', ')})`;

/** Throws the CEL library's `TypeError` if the code fails type checking. */
export function buildProgram(code: string, operations: readonly Operation[]): (scope: Scope) => unknown {
  const program = RUNTIME.parse(code);
  const { error } = program.check();
  if (error) throw error;
  return (scope) => {
    try {
      return program({ _frame: new Frame(operations, scope) }) as unknown;
    } catch (failure) {
      if (failure instanceof Unknown) throw failure;
      throw new Unknown('invalid', failure instanceof EvaluationError ? failure.summary : (failure as Error).message);
    }
  };
}
