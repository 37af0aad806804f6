import { posix } from 'node:path';
import { listSteps } from '../snapshot/file-access.js';
import { takeWithin } from '../snapshot/script/build-script.js';
import { createExclusion, getLines, getLinkTarget, type HostFiles, isUnder, LIMITS, type Scope } from './files.js';

const UNIT_FILE = /\/systemd\/system\/.+\.(service|socket|timer|path|conf)$/;
const NAMES_FILES = /^\s*(?:Exec\w+|EnvironmentFile)\s*=\s*[-@+!:]*(\S+)(.*)/;
/** Any other argument may be a log or data. */
const CONFIG_OR_SCRIPT =
  /(?<=[\s="'])\/[\w./@+-]+\.(?:conf|cnf|cfg|toml|ya?ml|ini|properties|json|xml|env|sh|py|m?js|rb|pl|php)(?=[\s"']|$)/g;
/** Hundreds of links in /etc lead to the packages' own programs, manuals and certificates. */
const PACKAGED = /^\/(usr\/(?!local\/)|s?bin\/|lib)/;
const NOT_CONFIGURATION = /^\/(proc|sys|dev|var\/log)(\/|$)|[%$]/;
const MAX_BYTES = 30_000;

/**
 * Lists the paths outside the roots that the index also covers: the nodes' startup files, what the enabled and the local
 * units name, and the targets of links.
 */
export function listNamedFiles(
  { current, claims }: Pick<HostFiles, 'current' | 'claims'>,
  { roots, excluded }: Pick<Scope, 'roots' | 'excluded'>,
): Pick<Scope, 'named' | 'above'> & { readonly omitted: number } {
  const found = Object.entries(current).flatMap(([path, version]) => {
    const target = getLinkTarget(path, version);
    if (target) return UNIT_FILE.test(target) || !PACKAGED.test(target) ? target : [];
    return UNIT_FILE.test(path) ? listUnitPaths(getLines(version) ?? []) : [];
  });
  const claimed = Object.values(claims).flatMap(({ files }) => files);
  const isExcluded = createExclusion(excluded);
  const paths = [...claimed.sort(), ...found.sort()]
    .filter((path) => path.startsWith('/'))
    .map((path) => posix.resolve(path))
    .filter((path) => !NOT_CONFIGURATION.test(path) && !isExcluded(path));
  const all = [...new Set(paths)].filter((path) => !isUnder(path, roots));
  const named = takeWithin(all.slice(0, LIMITS.named), MAX_BYTES);
  const folders = new Set([...roots, ...named].flatMap((path) => listSteps(posix.dirname(path))));
  const above = takeWithin(
    [...folders].filter((path) => !named.includes(path)),
    MAX_BYTES,
  );
  return { named, above, omitted: all.length - named.length };
}

const listUnitPaths = (lines: readonly string[]): readonly string[] =>
  lines
    .join('\n')
    .replaceAll('\\\n', ' ')
    .split('\n')
    .flatMap((line) => {
      const [, first, rest = ''] = NAMES_FILES.exec(line) ?? [];
      return first ? [first, ...(rest.match(CONFIG_OR_SCRIPT) ?? [])] : [];
    })
    .filter((path) => !path.includes('\0'));
