import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { rolldown } from 'rolldown';
import { listFilesRecursively } from './stamp.mjs';

/** Users start or import these by their paths. */
const PUBLIC_ENTRIES = ['src/index', 'app/cli/main', 'lab/clients/main'];

/**
 * Merges modules that are always loaded together, and drops those that only the workflow bundle or a benchmark uses.
 * Entry points keep their paths, and a dynamic import still loads its code on demand.
 */
export async function mergeModules(dist) {
  const scripts = listFilesRecursively(dist, (name) => name.endsWith('.js'));
  const modules = scripts.filter((file) => file !== join(dist, 'workflow-bundle.js'));
  const entries = [...PUBLIC_ENTRIES, ...listPrograms(dist, modules)];
  const bundle = await rolldown({
    input: Object.fromEntries(entries.map((entry) => [entry, join(dist, `${entry}.js`)])),
    // Packages stay imports, except for the helpers that Rolldown itself adds.
    external: (id) => !/^[./]|@oxc-project/.test(id),
    platform: 'node',
    preserveEntrySignatures: 'strict',
  });
  const { output } = await bundle.generate({ chunkFileNames: 'chunks/[name].js', minifyInternalExports: true });
  await bundle.close();
  // Without its two stamps, the next setup builds the checkout again.
  for (const file of [join(dist, '.built'), join(dist, '.tsbuildinfo'), ...modules]) rmSync(file, { force: true });
  for (const { fileName, code } of output) {
    mkdirSync(dirname(join(dist, fileName)), { recursive: true });
    writeFileSync(join(dist, fileName), code);
  }
}

/** Medic names each process or thread that it starts by its source file, as in `compiledFile('app/worker/main.ts')`. */
function listPrograms(dist, modules) {
  return modules
    .filter((file) => !relative(dist, file).startsWith('bench/'))
    .flatMap((file) => [...readFileSync(file, 'utf8').matchAll(/'([\w/-]+)\.ts'/g)].map(([, name]) => name))
    .filter((name) => modules.includes(join(dist, `${name}.js`)));
}
