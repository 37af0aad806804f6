/**
 * Bundles the compiled workflows into dist/workflow-bundle.js, so that a worker can start without a compiler. Setup
 * runs this after tsc.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleWorkflowCode, DefaultLogger } from '@temporalio/worker';

/**
 * Keep function and class names when minifying, because stack traces and the Temporal SDK's error handling use them.
 */
const KEEP_NAMES = { keepFnNames: true, keepClassNames: true };

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const workflowsPath = join(root, 'dist', 'workflows', 'all.js');
const { code } = await bundleWorkflowCode({
  workflowsPath,
  preloadModules: listDomainModules(),
  logger: new DefaultLogger('WARN'),
  webpackConfigHook: shrink,
});
/**
 * Matches the comments that webpack adds to every import and export. Removing them changes no line numbers, so the
 * source map stays valid.
 */
const WEBPACK_COMMENTS = /\/\* (?:harmony (?:export|import|reexport)|binding|reexport safe) \*\/ ?/g;
/** Matches the long names that webpack gives imports. The number alone is unique within a module. */
const IMPORT_NAMES = /\b\w+__WEBPACK_IMPORTED_MODULE_(\d+)__/g;
const compact = code.replace(WEBPACK_COMMENTS, '').replace(IMPORT_NAMES, '__import$1');
// A single character beyond Latin-1 doubles the memory of a string, and a worker keeps several copies of this one.
const ascii = compact.replace(/[\u0080-\uffff]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
writeFileSync(join(root, 'dist', 'workflow-bundle.js'), ascii);

/**
 * Lists the modules of src/domain/ that workflows use. They are pure, so all workflows can share one copy, whose exports
 * the SDK freezes. Any other module is evaluated again for each workflow.
 */
function listDomainModules() {
  const files = new Set([workflowsPath]);
  for (const file of files)
    for (const [, path] of readFileSync(file, 'utf8').matchAll(/^(?:import|export) .* from '(\..+)';$/gm))
      files.add(join(file, '..', path));
  return [...files].filter((file) => file.startsWith(join(root, 'dist', 'src', 'domain')));
}

/**
 * Adjusts the webpack configuration to keep the bundle small and identical on every machine. Stack traces need only
 * names and lines, so the source map has no sources, columns or absolute paths. Dependencies are minified.
 */
function shrink(config) {
  const devtoolModuleFilenameTemplate = ({ absoluteResourcePath: path }) =>
    path.startsWith(root) ? relative(root, path) : path;
  const output = { ...config.output, devtoolModuleFilenameTemplate, pathinfo: false };
  // Take the path of the compiler's loader from the Temporal SDK's own webpack rule for TypeScript.
  const { loader } = config.module.rules.find(({ test }) => test.test('.ts')).use;
  const options = {
    isModule: 'unknown',
    minify: true,
    jsc: { target: 'es2022', minify: { compress: false, mangle: KEEP_NAMES, format: { comments: false } } },
  };
  const rules = [
    { test: /\.js$/, include: /node_modules/, exclude: join(root, 'dist'), loader, options },
    ...config.module.rules,
  ];
  return {
    ...config,
    output,
    module: { ...config.module, rules },
    devtool: 'inline-nosources-cheap-module-source-map',
  };
}
