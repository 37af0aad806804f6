import type * as bash from 'unbash';
import { forEachChild } from 'unbash';

/**
 * Determines the working directory of the commands after a prefix such as `cd /var/log &&`. It is unknown if the script
 * changes directory anywhere else.
 */
export function folderBehind(
  { commands, operators }: bash.AndOr,
  script: bash.SyntaxNode,
): { readonly folder?: string } {
  const [first] = commands;
  if (first?.type !== 'Command' || first.name?.value !== 'cd' || !operators.every((operator) => operator === '&&'))
    return {};
  const [folder, more] = first.args;
  if (folder?.type !== 'Word' || more || folder.parts || !folder.value.startsWith('/')) return {};
  return changesOfFolder(script) === 1 ? { folder: folder.value } : {};
}

const changes = new WeakMap<bash.SyntaxNode, number>();

function changesOfFolder(script: bash.SyntaxNode): number {
  const count = changes.get(script) ?? countIn(script);
  changes.set(script, count);
  return count;
}

function countIn(node: bash.SyntaxNode): number {
  let count = node.type === 'Word' && /^(cd|pushd|popd|eval|trap)$/.test(node.value) ? 1 : 0;
  forEachChild(node, (child) => {
    count += countIn(child);
  });
  return count;
}
