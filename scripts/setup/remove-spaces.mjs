import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import ts from 'typescript';
import { listFilesRecursively } from './stamp.mjs';

const INDENT = /^[ \t]+/gm;
/** In JavaScript, a space next to one of these characters never separates two tokens that could merge. */
const INDENT_AND_PADDING = /^[ \t]+|(?<=[{}()[\],;:=?&|]) | (?=[{}()[\],;:=?&|])/gm;
/** The package has no source map files. */
const MAP_REFERENCE = /^\/\/# sourceMappingURL=[\w.-]+\.map$/m;

/**
 * Removes indentation and other needless spaces from the compiled files, which makes the package about 15% smaller.
 * Unlike a minifier, it moves no line, so stack traces keep their line numbers. Literals are left as they are.
 */
export function removeSpaces(dist) {
  for (const file of listFilesRecursively(dist, (name) => /\.(js|d\.ts)$/.test(name))) {
    const code = readFileSync(file, 'utf8');
    const isLiteral = markLiterals(file, code);
    const needless = file.endsWith('.js') ? INDENT_AND_PADDING : INDENT;
    const compact = code.replace(needless, (spaces, at) => (isLiteral[at] ? spaces : '')).replace(MAP_REFERENCE, '');
    if (compact === code) continue;
    // Replace the file atomically, because a running Medic may load it at any moment.
    writeFileSync(`${file}.${process.pid}`, compact);
    renameSync(`${file}.${process.pid}`, file);
  }
}

/** Returns a flag for each character, which is set inside strings, templates and regular expressions. */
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
