/** Node module hooks that load TypeScript sources for `runner.mjs`. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { transformFileSync } from '@swc/core';
import { SWC_OPTIONS } from '../swc-options.mjs';

const ROOT = new URL('../../../', import.meta.url).href;
const GLOBALS = new URL('./globals.mjs', import.meta.url).href;
const TEST_FOLDERS = [`${ROOT}tests/`, `${ROOT}lab/tests/`];

const compiled = new Map();

export function resolve(specifier, context, nextResolve) {
  if (specifier === '@jest/globals') return { url: GLOBALS, shortCircuit: true };
  const parent = new URL(context.parentURL ?? ROOT);
  if (!parent.pathname.endsWith('.ts') || !/^\..*\.js$/.test(specifier)) return nextResolve(specifier, context);
  const source = new URL(specifier.replace(/\.js$/, '.ts'), parent);
  if (!existsSync(source)) return nextResolve(specifier, context);
  // Append a query string that identifies the current test file. Node caches modules by URL, so each test file then
  // gets its own instance of a test helper.
  if (TEST_FOLDERS.some((folder) => source.href.startsWith(folder))) source.search = parent.search;
  return { url: source.href, shortCircuit: true };
}

export function load(url, context, nextLoad) {
  if (!new URL(url).pathname.endsWith('.ts')) return nextLoad(url, context);
  const path = fileURLToPath(url);
  if (!compiled.has(path)) compiled.set(path, transformFileSync(path, SWC_OPTIONS).code);
  return { format: 'module', source: compiled.get(path), shortCircuit: true };
}
