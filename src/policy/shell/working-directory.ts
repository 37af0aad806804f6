import type * as bash from 'unbash';
import { forEachChild } from 'unbash';

/** Follows a prefix such as `cd /var/log &&`. It is unknown if the script changes directory elsewhere. */
export function inferWorkingDirectory(
  { commands, operators }: bash.AndOr,
  script: bash.SyntaxNode,
): { readonly folder?: string } {
  const [first] = commands;
  if (first?.type !== 'Command' || first.name?.value !== 'cd' || !operators.every((operator) => operator === '&&'))
    return {};
  const [folder, more] = first.args;
  if (folder?.type !== 'Word' || more || folder.parts || !folder.value.startsWith('/')) return {};
  return getDirectoryChangeCount(script) === 1 ? { folder: folder.value } : {};
}

export const changesDirectory = (script: bash.SyntaxNode): boolean => getDirectoryChangeCount(script) > 0;

const directoryChangeCache = new WeakMap<bash.SyntaxNode, number>();

function getDirectoryChangeCount(script: bash.SyntaxNode): number {
  const count = directoryChangeCache.get(script) ?? countDirectoryChanges(script);
  directoryChangeCache.set(script, count);
  return count;
}

function countDirectoryChanges(node: bash.SyntaxNode): number {
  let count = node.type === 'Word' && /^(cd|pushd|popd|eval|trap)$/.test(node.value) ? 1 : 0;
  forEachChild(node, (child) => {
    count += countDirectoryChanges(child);
  });
  return count;
}
