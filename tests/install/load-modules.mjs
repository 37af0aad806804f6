/**
 * Loads every module of an installed package under plain Node, and prints `{ count, failures }` as JSON. Jest has its own module loader,
 * which accepts imports that Node rejects.
 *
 *     node load-modules.mjs PACKAGE_FOLDER
 */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';

const root = process.argv[2];
const files = readdirSync(root, { recursive: true })
  .filter((file) => /\.m?js$/.test(file) && !file.startsWith('node_modules'))
  .map((file) => join(root, file));
const imported = new Set(files.flatMap(getImportedFiles));
const failures = [];
for (const file of files) {
  const url = pathToFileURL(file).href;
  // The web page's scripts run only in a browser.
  const loading = imported.has(file) && !file.includes('/app/web/assets/') ? import(url) : linkWithoutRunning(url);
  await loading.catch((error) => failures.push({ file: relative(root, file), error: String(error) }));
}
process.stdout.write(JSON.stringify({ count: files.length, failures }), () => process.exit(0));

function getImportedFiles(file) {
  const imports = readFileSync(file, 'utf8').matchAll(/(?:from ?|import\()['"](\.[^'"]+)['"]/g);
  return [...imports].map(([, path]) => join(dirname(file), path));
}

/**
 * Checks a module's imports without running it, because running an entry point would start its program. Node resolves
 * all imports before it runs any module. This function therefore imports a stub that throws, followed by the module
 * under test: the imports get checked, and the stub then stops execution.
 */
async function linkWithoutRunning(url) {
  const toUrl = (source) => `data:text/javascript,${encodeURIComponent(source)}`;
  const source = `import ${JSON.stringify(toUrl('throw "linked"'))}; import ${JSON.stringify(url)};`;
  await import(toUrl(source)).catch((error) => {
    if (error !== 'linked') throw error;
  });
}
