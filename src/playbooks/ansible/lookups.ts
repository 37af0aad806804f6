import { isPair, isScalar, parseAllDocuments, visit } from 'yaml';

/** Ansible lookups that read files on Medic's machine. They are allowed only for files in the play's folder. */
const FILE_LOOKUPS = ['file', 'template', 'fileglob', 'first_found'];

/** These only rearrange variables. Others can run a program, contact a host or reveal the environment. */
const DATA_LOOKUPS = [
  'dict',
  'indexed_items',
  'items',
  'list',
  'nested',
  'sequence',
  'subelements',
  'together',
  'varnames',
  'vars',
];

/** Keys whose values Ansible evaluates as Jinja expressions without braces. */
const EXPRESSION_KEYS = ['when', 'changed_when', 'failed_when', 'break_when', 'until', 'that', 'var'];

/** Matches `lookup()`, `query()` or `q()`, capturing the plugin and first argument if they are literals. */
const CALL = /(?<![\w.])(?:lookup|query|q)\s*\(\s*(?:['"]([\w.]+)['"]\s*(?:\)|,\s*(?:['"]([^'"]*))?))?/g;

/** A lookup whose quotes are escaped for YAML is checked in the parsed value instead of the raw text. */
const YAML_ESCAPED_ARGUMENT = /\(\s*(\\"|'')/g;

/** Matches a Jinja expression or statement, skipping string literals, which may contain closing braces. */
const JINJA = /\{[{%](?:'[^'\n]*'|"[^"\n]*"|[^'"])*?[}%]\}|\{[{%].*?[}%]\}/gs;

/** For example, `ansible.builtin.copy` becomes `copy`. */
export const getShortName = (name: string): string => name.replace(/^ansible\.(builtin|legacy)\./, '');

export const isAllowedLookup = (plugin: string): boolean =>
  [...FILE_LOOKUPS, ...DATA_LOOKUPS].includes(getShortName(plugin));

export const leavesFolder = (path: string): boolean => /^[/~]|^\.\.\/|\/\.\.\//.test(path);

/**
 * Finds the first Ansible lookup in a file that must not run before approval. Ansible evaluates lookups on Medic's
 * machine, even in a dry run. Any file can be loaded as variables or as a template, so the text is checked both as YAML
 * and as a template.
 *
 * @returns A description of the lookup for the error message, or `null` if there is none.
 */
export function findForbiddenLookup(text: string): string | null {
  if (!/\b(lookup|query|q)\s*\(/.test(text)) return null;
  const values = getYamlStrings(text);
  const calls = [
    ...findCalls(getJinja(values === null ? text : text.replace(YAML_ESCAPED_ARGUMENT, ' '))),
    ...(values ?? []).flatMap(({ value, isExpression }) => findCalls(isExpression ? value : getJinja(value))),
  ];
  for (const { plugin, path } of calls) {
    if (plugin === undefined) return 'the lookup plugin is chosen at run time';
    if (!isAllowedLookup(plugin)) return `\`${plugin}\``;
    if (FILE_LOOKUPS.includes(getShortName(plugin)) && leavesFolder(path)) return `\`${plugin}\` of ${path}`;
  }
  return null;
}

const getJinja = (text: string): string => (text.match(JINJA) ?? []).join('\n');

const findCalls = (code: string) => [...code.matchAll(CALL)].map(([, plugin, path = '']) => ({ plugin, path }));

interface YamlString {
  readonly value: string;
  readonly isExpression: boolean;
}

function getYamlStrings(text: string): readonly YamlString[] | null {
  const documents = parseAllDocuments(text, { logLevel: 'silent', uniqueKeys: false });
  if (documents.some(({ errors }) => errors.length > 0)) return null;
  const strings: YamlString[] = [];
  for (const document of documents)
    visit(document, {
      Scalar(_, { value }, ancestors) {
        if (typeof value !== 'string') return;
        const key = ancestors.findLast(isPair)?.key;
        const isExpression = isScalar(key) && EXPRESSION_KEYS.includes(String(key.value));
        // Also treat inline module arguments, such as `debug: var=...`, as expressions.
        strings.push({ value, isExpression: isExpression || /(^|\s)(var|that)=/.test(value) });
      },
    });
  return strings;
}
