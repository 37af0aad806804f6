import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { transformSync } from '@swc/core';
import ts from 'typescript';
import { listFilesRecursively } from './stamp.mjs';

const INDENT = /^[ \t]+/gm;
/** Matches indentation, and spaces next to punctuation. Removing these cannot merge two JavaScript tokens. */
const INDENT_AND_PADDING = /^[ \t]+|(?<=[{}()[\],;:=?&|]) | (?=[{}()[\],;:=?&|])/gm;
/** Matches `sourceMappingURL` comments, which are removed because the package has no source map files. */
const MAP_REFERENCE = /^\/\/# sourceMappingURL=[\w.-]+\.map$/m;

/** Shorten only local variable names. Function and class names are kept for stack traces. */
const MANGLE = { toplevel: false, keepFnNames: true, keepClassNames: true };

/**
 * Makes the compiled files about 30% smaller for the package. Local variables get short names and needless spaces are
 * removed, but each statement keeps a line of its own, so that a stack trace still points to one statement.
 */
export function shrinkBuild(dist) {
  for (const file of listFilesRecursively(dist, (name) => /\.(js|d\.ts)$/.test(name))) {
    const code = readFileSync(file, 'utf8');
    // Do not rename variables in the workflow bundle. That would move lines and invalidate its inline source map.
    const canRename = file.endsWith('.js') && !file.endsWith('workflow-bundle.js');
    const compact = removeSpaces(file, canRename ? renameLocals(code) : code);
    if (compact === code) continue;
    // Replace the file atomically, because a running Medic instance may load it at any moment.
    writeFileSync(`${file}.${process.pid}`, compact);
    renameSync(`${file}.${process.pid}`, file);
  }
}

const renameLocals = (code) =>
  transformSync(code, { swcrc: false, jsc: { target: 'esnext', minify: { compress: false, mangle: MANGLE } } }).code;

function removeSpaces(file, code) {
  const isLiteral = markLiterals(file, code);
  const needless = file.endsWith('.js') ? INDENT_AND_PADDING : INDENT;
  return code.replace(needless, (spaces, at) => (isLiteral[at] ? spaces : '')).replace(MAP_REFERENCE, '');
}

/** Marks which characters of `code` are inside a string, a template or a regular expression. */
function markLiterals(file, code) {
  const source = ts.createSourceFile(file, code, ts.ScriptTarget.Latest);
  const isLiteral = new Uint8Array(code.length);
  const visit = (node) => {
    if (ts.isTemplateLiteralToken(node) || ts.isLiteralExpression(node))
      isLiteral.fill(1, node.getStart(source), node.end);
    ts.forEachChild(node, visit);
  };
  visit(source);
  return isLiteral;
}
