import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { minifySync } from '@swc/core';
import ts from 'typescript';
import { listFilesRecursively } from './stamp.mjs';

/**
 * Makes the compiled files about 40% smaller for the package. Names that a module does not export are shortened, and
 * needless spaces are removed. A stack trace still names the file, and most statements keep a line of their own.
 */
export function shrinkBuild(dist) {
  removeUnreachableTypes(join(dist, 'types'));
  const isShipped = (name) => /\.(js|d\.ts)$/.test(name) && !name.endsWith('workflow-bundle.js');
  for (const file of listFilesRecursively(dist, isShipped)) {
    const code = readFileSync(file, 'utf8');
    const compact = file.endsWith('.js') ? shrinkScript(file, code) : code.replace(/^ +/gm, '');
    if (compact === code) continue;
    // Replace the file atomically, because a running Medic instance may load it at any moment.
    writeFileSync(`${file}.${process.pid}`, compact);
    renameSync(`${file}.${process.pid}`, file);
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
