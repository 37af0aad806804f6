import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';

/**
 * Name of the rule that core code must not refer to a specific service. .dependency-cruiser.cjs enforces the same rule
 * for imports.
 */
const SERVICE_NAME_RULE = 'core-names-no-service';

/** Paths of the code that is shared by all services. */
const CORE_PATHS = /^(src|workflows|activities|app)\/|^chaos\/(?!labs\.ts$)[^/]+$/;

/**
 * Finds lines in core code that use a service name as a string (`'tikv'`) or in an identifier (`TIKV`, `TikvPicture`).
 */
export function findServiceNameUses(root, files) {
  // Skip the `service` folder. Unlike `tikv` or `redis`, its name is an ordinary word that shared code may use.
  const services = listServices(join(root, 'subjects')).filter((name) => name !== 'service');
  if (services.length === 0) return [];
  const own = services.flatMap((name) => [name.toUpperCase(), name[0].toUpperCase() + name.slice(1)]);
  const naming = new RegExp(`'(${services.join('|')})'|\\b(${own.join('|')})(?![a-z])`);
  const core = files.map((file) => relative(root, file)).filter((file) => CORE_PATHS.test(file));
  return core.flatMap((from) =>
    readFileSync(join(root, from), 'utf8')
      .split('\n')
      .flatMap((line, index) =>
        naming.test(line) ? [{ rule: { name: SERVICE_NAME_RULE }, from, to: `line ${index + 1}` }] : [],
      ),
  );
}

/** Folders under `subjects/` that do not belong to a specific service, so their names are allowed as ordinary words. */
const GENERIC_FOLDERS = ['shared', 'service'];

function listServices(folder) {
  if (!existsSync(folder)) return [];
  const entries = readdirSync(folder, { withFileTypes: true });
  return entries
    .filter((entry) => entry.isDirectory() && !GENERIC_FOLDERS.includes(entry.name))
    .map(({ name }) => name);
}
