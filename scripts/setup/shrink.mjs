import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { minifySync } from '@swc/core';
import ts from 'typescript';
import { mergeModules } from './merge-modules.mjs';
import { listFilesRecursively } from './stamp.mjs';

/**
 * Makes the compiled files about half as large for the package. Modules are merged, internal names are shortened, and
 * needless spaces are removed. Most statements keep a line of their own, because Node prints the line that crashed.
 */
export async function shrinkBuild(dist) {
  await mergeModules(dist);
  removeUnreachableTypes(join(dist, 'types'));
  for (const file of listFilesRecursively(dist, (name) => /\.(js|d\.ts)$/.test(name))) {
    if (file === join(dist, 'workflow-bundle.js')) continue;
    const code = readFileSync(file, 'utf8');
    writeFileSync(file, file.endsWith('.js') ? shrinkScript(file, code) : code.replace(/^ +/gm, ''));
  }
}

/** tsc declares every module that the library imports, including those that none of its types refer to. */
function removeUnreachableTypes(types) {
  const reached = new Set([join(types, 'src', 'index.d.ts')]);
  for (const file of reached)
    for (const { fileName } of ts.preProcessFile(readFileSync(file, 'utf8')).importedFiles)
      if (fileName.startsWith('.')) reached.add(join(file, '..', fileName.replace(/\.js$/, '.d.ts')));
  for (const file of listFilesRecursively(types, (name) => name.endsWith('.d.ts')))
    if (!reached.has(file)) rmSync(file);
}

/** Nothing is inlined or removed, so that the package runs the same logic that the tests ran. */
function shrinkScript(file, original) {
  const mangle = { toplevel: true, keep_classnames: true };
  const compress = { defaults: false, join_vars: true, booleans: true };
  const { code } = minifySync(original, { module: true, compress, mangle });
  const source = ts.createSourceFile(file, code, ts.ScriptTarget.Latest);
  const characters = code.split('');
  const visit = (node) => {
    // The compiler has already checked that no constant is assigned to.
    if (ts.isVariableDeclarationList(node) && code.startsWith('const', node.getStart(source)))
      characters.splice(node.getStart(source), 5, 'let', '', '', '', '');
    // Before a word, a line break ends these statements just as a semicolon does.
    if (isSimpleStatement(node) && /^;[a-z]/i.test(code.slice(node.end - 1, node.end + 1)))
      characters[node.end - 1] = '\n';
    ts.forEachChild(node, visit);
  };
  visit(source);
  return characters.join('');
}

const isSimpleStatement = (node) =>
  ts.isImportDeclaration(node) ||
  ts.isVariableStatement(node) ||
  ts.isExpressionStatement(node) ||
  ts.isReturnStatement(node) ||
  ts.isThrowStatement(node);
