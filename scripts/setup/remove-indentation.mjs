import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import ts from 'typescript';
import { listFilesRecursively } from './stamp.mjs';

const INDENT = /^[ \t]+/gm;

/**
 * Removes the indentation of the compiled files, which makes the package about 10% smaller. No line moves, so
 * stack traces keep their line numbers. Text inside template literals is left as it is.
 */
export function removeIndentation(dist) {
  for (const file of listFilesRecursively(dist, (name) => /\.(js|d\.ts)$/.test(name))) {
    const code = readFileSync(file, 'utf8');
    if (code.search(INDENT) < 0) continue;
    const literals = code.includes('`') ? listTemplateRanges(file, code) : [];
    const isText = (at) => literals.some(({ start, end }) => at > start && at < end);
    const compact = code.replace(INDENT, (spaces, at) => (isText(at) ? spaces : ''));
    if (compact === code) continue;
    // Replace the file atomically, because a running Medic may load it at any moment.
    writeFileSync(`${file}.${process.pid}`, compact);
    renameSync(`${file}.${process.pid}`, file);
  }
}

function listTemplateRanges(file, code) {
  const source = ts.createSourceFile(file, code, ts.ScriptTarget.Latest);
  const ranges = [];
  const visit = (node) => {
    if (ts.isTemplateLiteralToken(node)) ranges.push({ start: node.getStart(source), end: node.end });
    ts.forEachChild(node, visit);
  };
  visit(source);
  return ranges;
}
