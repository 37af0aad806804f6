import { editDistance } from '../util/closest.js';
import { buildConfigError, type ConfigIssue } from './config-issue.js';
import { formatYamlPath, parseYamlSource, type YamlPath, type YamlText } from './yaml-source.js';

/** Names against which a file's references are checked. Omitted categories are not checked. */
export interface KnownNames {
  /** Names of the services that are monitored by default, if medic.yaml lists none. */
  readonly subjects?: readonly string[];
  /** The supported service types, such as `tikv` and `redis`. */
  readonly types?: readonly string[];
  readonly actions?: readonly string[];
  readonly agents?: readonly string[];
}

export interface NameReference {
  readonly name: string;
  readonly path: YamlPath;
  /** True if the name appears as a YAML key (the last element of `path`) rather than as a value. */
  readonly isKey?: boolean;
  /** Phrase that follows "must be" and "is not" in messages, such as `the name of a subject`. */
  readonly what: string;
  readonly known: readonly string[] | undefined;
  /** True if the list of valid names may be incomplete, so only likely typos are reported. */
  readonly isOpen?: boolean;
  /** The consequence of an unknown name, for the warning. Defaults to "the setting has no effect". */
  readonly so?: string;
}

/**
 * Checks that the names used in a file exist, because a setting that refers to an unknown name has no effect. A name
 * that closely resembles a known name is rejected as a typo. Any other unknown name may refer to something that was
 * removed, so it causes only a warning and does not block start-up.
 *
 * @returns One warning for each unknown name that is not a typo, to print at every start.
 * @throws MedicError `MEDIC_CONFIG_INVALID` with file, line and column.
 */
export function checkNames(text: YamlText, uses: readonly NameReference[]): readonly string[] {
  const { typos, warnings } = findUnknownNames(text, uses);
  if (typos.length > 0) throw buildConfigError(text.path, typos);
  return warnings;
}

/** Like `checkNames`, but returns the typos instead of throwing. */
export function findUnknownNames(
  text: YamlText,
  uses: readonly NameReference[],
  parse = parseYamlSource,
): { readonly typos: readonly ConfigIssue[]; readonly warnings: readonly string[] } {
  const lost = uses.filter(({ name, known }) => known && !known.includes(name));
  if (lost.length === 0) return { typos: [], warnings: [] };
  const source = parse(text);
  const found = lost.map(({ known = [], ...use }) => ({
    ...use,
    known,
    path: source.getWrittenPath(use.path),
    meant: suggestName(use.name, known),
    at: use.isKey ? source.getKeyPosition(use.path.slice(0, -1), use.name) : source.getPosition(use.path),
  }));
  const typos = found
    .filter(({ meant }) => meant !== undefined)
    .map(
      ({ at, name, path, what, meant }): ConfigIssue => ({
        code: 'MEDIC_CONFIG_INVALID',
        at,
        message: `\`${formatYamlPath(path)}\` must be ${what} (did you mean \`${meant}\`?), not \`${name}\`.`,
      }),
    );
  const leftOver = found.filter(({ isOpen, meant }) => !isOpen && meant === undefined);
  const warnings = leftOver.map(({ at, name, path, what, known, so = 'the setting has no effect' }) => {
    const others = known.length > 0 ? ` (${formatNames(known)})` : '';
    const location = `${text.path}:${at.line}:${at.column}`;
    return `${location}  \`${formatYamlPath(path)}\`: \`${name}\` is not ${what}${others}, so ${so}`;
  });
  return { typos, warnings };
}

const MAX_LISTED = 8;

const formatNames = (names: readonly string[]): string =>
  [...names.slice(0, MAX_LISTED), ...(names.length > MAX_LISTED ? ['…'] : [])].join(', ');

const suggestName = (name: string, known: readonly string[]): string | undefined =>
  known.filter((other) => isLikelyTypo(name, other)).sort((a, b) => editDistance(name, a) - editDistance(name, b))[0];

/**
 * Checks for a likely typo: at most a third of the letters in each word differ, and no digits do. `prod-eest` is a typo
 * for `prod-east`, but `prod-west` and `prod-east-2` are different names.
 */
function isLikelyTypo(name: string, other: string): boolean {
  if (name.replace(/\D/g, '') !== other.replace(/\D/g, '')) return false;
  const [message, others] = [splitWords(name), splitWords(other)];
  if (message.length !== others.length) return editDistance(message.join(''), others.join('')) <= 1;
  return message.every((word, at) => isNear(word, others[at] ?? ''));
}

const splitWords = (name: string): string[] => name.toLowerCase().split(/[^a-z0-9]+/);

const isNear = (a: string, b: string): boolean => editDistance(a, b) <= Math.floor(Math.max(a.length, b.length) / 3);
