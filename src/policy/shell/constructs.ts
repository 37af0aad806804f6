import type * as bash from 'unbash';
import type { Refusal } from './text.js';
import { checkVariableName } from './variables.js';

/** Refuses constructs that redefine names, evaluate values as code, or cannot be parsed reliably. */
export function checkConstruct(node: bash.SyntaxNode): Refusal | null {
  switch (node.type) {
    case 'Script':
      return node.errors?.[0] ? createParseRefusal(node.errors[0].message) : null;
    case 'Function':
      return createDynamicRefusal(
        `the command defines a function \`${node.name.value}\`, which could shadow another command`,
      );
    case 'Coproc':
    case 'Select':
      return createParseRefusal(`\`${node.type.toLowerCase()}\` is not allowed`);
    case 'ArrayValue':
      return createParseRefusal('arrays are not allowed: bash evaluates their subscripts as code');
    case 'LocaleString':
      return createDynamicRefusal('`$".."` is translated by locale, so its text is only known at run time');
    case 'FileDescriptorVariable':
    case 'Assignment':
      return checkVariableName(node.name);
    case 'For':
      return checkVariableName(node.name.value);
    case 'CommandExpansion':
    case 'ProcessSubstitution':
    case 'ArithmeticCommandExpansion':
      return node.script ? null : createParseRefusal(`\`${node.text}\` cannot be parsed`);
    case 'ParameterExpansion':
      return checkParameter(node);
    default:
      return null;
  }
}

function checkParameter({ prefix, parameter, operation, text }: bash.ParameterExpansionPart): Refusal | null {
  if (prefix === '!') return createDynamicRefusal(`\`${text}\` uses a variable's value as a variable name`);
  if (operation?.type === 'Transform')
    return createDynamicRefusal(`\`${text}\` could evaluate the value of a variable as code`);
  if (operation?.type === 'Unknown') return createParseRefusal(`\`${text}\` cannot be parsed`);
  const assigns = operation?.type === 'Default' && operation.operator.endsWith('=');
  return assigns ? checkVariableName(parameter) : null;
}

const createParseRefusal = (reason: string): Refusal => ({ code: 'MEDIC_POLICY_PARSE', reason });
const createDynamicRefusal = (reason: string): Refusal => ({ code: 'MEDIC_POLICY_DYNAMIC_COMMAND', reason });
