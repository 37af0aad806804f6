import type { ASTNode } from '@marcbachmann/cel-js';
import { getField, readSourcePath } from './access.js';
import {
  ExpressionError,
  emit,
  getConstant,
  getSourceText,
  recordSourceUse,
  suggestName,
  type Translation,
} from './translation.js';
import { Unknown } from './value.js';

type Access = Extract<ASTNode, { op: 'id' | '.' | '[]' }>;

/** A name followed by constant fields, such as `config.storage['flow-control']`. */
interface Path {
  readonly root: Extract<ASTNode, { op: 'id' }>;
  readonly keys: readonly unknown[];
}

export function translateAccess(translation: Translation, node: Access): string {
  const constant = getConstant(translation, node);
  if (constant !== undefined) return emit(translation, () => constant);
  const path = findPath(translation, node);
  if (path && !translation.variables.includes(path.root.args)) return translatePath(translation, path);
  if (node.op === 'id') return `v_${node.args}`;
  const [holder, key] = node.args;
  const text = getSourceText(holder);
  return emit(
    translation,
    ([value, name], scope) => getField(scope, value, { key: name, path: text }),
    translation.translate(holder),
    typeof key === 'string' ? JSON.stringify(key) : translation.translate(key),
  );
}

function findPath(translation: Translation, node: ASTNode): Path | null {
  if (node.op === 'id') return { root: node, keys: [] };
  if ((node.op !== '.' && node.op !== '[]') || getConstant(translation, node) !== undefined) return null;
  const key = node.op === '.' ? node.args[1] : getConstant(translation, node.args[1]);
  const path = key === undefined ? null : findPath(translation, node.args[0]);
  return path && { root: path.root, keys: [...path.keys, key] };
}

function translatePath(translation: Translation, { root, keys }: Path): string {
  const source = root.args;
  if (source === 'node') return translateNodeField(translation, { root, keys });
  const traits = translation.vocabulary.sources.get(source);
  if (!traits) throw new ExpressionError(explainUnknownName(translation, root), root.start);
  const [field] = keys;
  if (traits.hasMetrics && typeof field !== 'string')
    throw new ExpressionError(`Name one metric of \`${source}\`, as in \`${source}.process_open_fds\`.`, root.start);
  recordSourceUse(translation, typeof field === 'string' ? { source, field } : { source });
  const steps = keys.map((key, index) => ({ key, path: [source, ...keys.slice(0, index)].join('.') }));
  return emit(translation, (_, scope) => readSourcePath(scope, source, steps));
}

function translateNodeField(translation: Translation, { root, keys }: Path): string {
  const fields = translation.vocabulary.nodeFields;
  const field = keys.join('.');
  if (!fields.includes(field))
    throw new ExpressionError(
      `\`node\` must be followed by the name of one of its fields. ${suggestName(field, fields)}`,
      root.start,
    );
  translation.isPerNode = true;
  return emit(translation, (_, { node }) => {
    const value = field === 'name' || field === 'role' ? node?.[field] : node?.parameters[field];
    if (value === undefined) throw new Unknown('absent', `the node's ${field} is not known`);
    return value;
  });
}

function explainUnknownName({ vocabulary, outerVariables }: Translation, root: Path['root']): string {
  const name = root.args;
  if (outerVariables.includes(name))
    return `The loop variable \`${name}\` cannot be used inside a function that aggregates over time or across nodes. Loop over the function's result instead.`;
  if (name === 'params') return '`params` needs the name of a parameter, as in `params.limit`.';
  if (/\w-$/.test(root.input.slice(0, root.start)))
    return `\`${name}\` is not a source. If the preceding \`-\` is part of a field name, replace the \`-\` with \`_\`.`;
  return `\`${name}\` is not a source. ${suggestName(name, [...vocabulary.sources.keys()])}`;
}
