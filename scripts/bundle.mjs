/**
 * Bundles the compiled workflows into dist/workflow-bundle.js, so that a worker can start without a compiler. Setup
 * runs this after tsc.
 */
import { writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleWorkflowCode, DefaultLogger } from '@temporalio/worker';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const { code } = await bundleWorkflowCode({
  workflowsPath: join(root, 'dist', 'workflows', 'all.js'),
  logger: new DefaultLogger('WARN'),
  webpackConfigHook: withoutSources,
});
writeFileSync(join(root, 'dist', 'workflow-bundle.js'), code);

/**
 * Removes sources and absolute paths from the source map. Stack traces need only names and lines. Sources would triple
 * the bundle size, and absolute paths would make it differ between machines.
 */
function withoutSources(config) {
  const devtoolModuleFilenameTemplate = ({ absoluteResourcePath: path }) =>
    path.startsWith(root) ? relative(root, path) : path;
  const output = { ...config.output, devtoolModuleFilenameTemplate };
  return { ...config, output, devtool: 'inline-nosources-source-map' };
}
