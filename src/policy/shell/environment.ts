import type * as bash from 'unbash';
import { forEachChild } from 'unbash';
import { isPublicVariable } from './variables.js';

/** Returns the variables that a script sets itself. */
export function listScriptVariables(script: bash.SyntaxNode): ReadonlySet<string> {
  const names = new Set<string>();
  const collect = (node: bash.SyntaxNode): void => {
    for (const name of listAssignedNames(node)) names.add(name);
    forEachChild(node, collect);
  };
  collect(script);
  return names;
}

function listAssignedNames(node: bash.SyntaxNode): readonly string[] {
  if (node.type === 'Assignment') return [node.name];
  if (node.type === 'For') return [node.name.value];
  if (node.type !== 'Command' || node.name?.value !== 'read') return [];
  return node.args.map(({ text }) => text);
}

/** Returns the environment variable that an expansion reveals if it may contain a secret, and otherwise `null`. */
export function findRevealedVariable(node: bash.SyntaxNode, own: ReadonlySet<string>): string | null {
  const name =
    node.type === 'SimpleExpansion' ? node.text.slice(1) : node.type === 'ParameterExpansion' ? node.parameter : null;
  return name === null || own.has(name) || isPublicVariable(name) ? null : name;
}
