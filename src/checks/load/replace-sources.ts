import { isMapping } from '../expression/value.js';
import type { Entry, LoadContext } from './entry.js';
import type { Entries } from './files.js';

/**
 * Lets a team's own data source for health checks replace a built-in one with the same name, whether that is defined in
 * code or in YAML. A new built-in source in a later release therefore cannot break an existing configuration. The
 * built-in checks that use the replaced source are left out.
 */
export function dropReplacedSources(entries: Entries, context: LoadContext): readonly [Entries, LoadContext] {
  const isDefinition = ({ origin, yaml: { value } }: Entry) =>
    origin !== 'shipped' && isMapping(value) && Object.keys(value).some((key) => key !== 'every' && key !== 'timeout');
  const own = new Set(entries.sources.filter(({ entry }) => isDefinition(entry)).map(({ name }) => name));
  if (own.size === 0) return [entries, context];
  const usesOwnSource = ({ yaml: { value } }: Entry) => {
    const { when, show = [] } = value as { readonly when?: string; readonly show?: readonly (string | object)[] };
    const shown = show.flatMap((one) => (typeof one === 'string' ? one : Object.values(one)));
    const names = [when, ...shown].join(' ').match(/(?<![\w.'"])[a-zA-Z]\w*(?![\w(])/g) ?? [];
    return names.some((name) => own.has(name));
  };
  return [
    {
      ...entries,
      sources: entries.sources.filter(({ name, entry }) => entry.origin !== 'shipped' || !own.has(name)),
      checks: entries.checks.filter((entry) => entry.origin !== 'shipped' || !usesOwnSource(entry)),
    },
    {
      ...context,
      sources: Object.fromEntries(Object.entries(context.sources ?? {}).filter(([name]) => !own.has(name))),
    },
  ];
}
