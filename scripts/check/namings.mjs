import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';

/** The rule that the core knows no service by its name; .dependency-cruiser.cjs has its half for imports. */
const NAMING = 'core-names-no-service';

/** Code that is the same for every service. */
const CORE = /^(src|workflows|activities|app)\/|^chaos\/(?!labs\.ts$)[^/]+$/;

/** Lines of the core that decide by the name of a service (`'tikv'`) or name what is one's own (`TIKV`, `TikvPicture`). */
export function namings(root, files) {
  const services = servicesOf(join(root, 'subjects'));
  if (services.length === 0) return [];
  const own = services.flatMap((name) => [name.toUpperCase(), name[0].toUpperCase() + name.slice(1)]);
  const naming = new RegExp(`'(${services.join('|')})'|\\b(${own.join('|')})(?![a-z])`);
  const core = files.map((file) => relative(root, file)).filter((file) => CORE.test(file));
  return core.flatMap((from) =>
    readFileSync(join(root, from), 'utf8')
      .split('\n')
      .flatMap((line, index) => (naming.test(line) ? [{ rule: { name: NAMING }, from, to: `line ${index + 1}` }] : [])),
  );
}

function servicesOf(folder) {
  if (!existsSync(folder)) return [];
  const entries = readdirSync(folder, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory() && entry.name !== 'shared').map(({ name }) => name);
}
