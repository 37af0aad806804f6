import { buildConfigError, type ConfigIssue } from './config-issue.js';
import { formatYamlPath, parseYamlSource, type YamlPath, type YamlSource, type YamlText } from './yaml-source.js';

/**
 * Parses medic.yaml. People write `services` at the top level, in a role and in `anonymous`. The value has it as
 * `subjects`, which is the code's name and the older spelling. A host's `services` is another setting, and is kept.
 *
 * @throws MedicError `MEDIC_CONFIG_SYNTAX`, or `MEDIC_CONFIG_INVALID` if a mapping has both spellings.
 */
export function parseMedicYaml(text: YamlText): YamlSource {
  const source = parseYamlSource(text);
  const roles = Object.keys(getMapping(source.value, ['roles']) ?? {}).map((name) => ['roles', name]);
  return acceptServicesKey(source, text.path, [[], ['anonymous'], ...roles]);
}

/** Like {@link parseMedicYaml}, for a playbook, which has `services` at its top level. */
export const parsePlaybookYaml = (text: YamlText): YamlSource =>
  acceptServicesKey(parseYamlSource(text), text.path, [[]]);

/** Renames the key in the mappings at `places`. Positions and messages still refer to the key that was written. */
function acceptServicesKey(source: YamlSource, file: string, places: readonly YamlPath[]): YamlSource {
  const mappings = places.flatMap((path) => {
    const mapping = getMapping(source.value, path);
    return mapping ? [{ path, mapping }] : [];
  });
  const doubled = mappings.filter(({ mapping }) => 'services' in mapping && 'subjects' in mapping);
  if (doubled.length > 0)
    throw buildConfigError(
      file,
      doubled.map(({ path }) => reportBothKeys(source, path)),
    );
  // A mapping with neither key is included, so that a missing setting is reported by its current name.
  const current = mappings.filter(({ mapping }) => !('subjects' in mapping));
  for (const { mapping } of current) {
    if ('services' in mapping) mapping.subjects = mapping.services;
    delete mapping.services;
  }
  const toWritten = (path: YamlPath): YamlPath => {
    const place = current.find((one) => [...one.path, 'subjects'].every((key, at) => key === path[at]));
    return place ? path.with(place.path.length, 'services') : path;
  };
  return {
    value: source.value,
    getWrittenPath: toWritten,
    getSourceText: (path) => source.getSourceText(toWritten(path)),
    getPosition: (path) => source.getPosition(toWritten(path)),
    getTextPosition: (path, offset) => source.getTextPosition(toWritten(path), offset),
    getKeyPosition: (path, key) => source.getKeyPosition(toWritten(path), String(toWritten([...path, key]).at(-1))),
  };
}

function getMapping(root: unknown, path: YamlPath): Record<string, unknown> | null {
  const value = path.reduce((holder, key) => (holder as Record<PropertyKey, unknown> | null)?.[key], root);
  return typeof value === 'object' && !Array.isArray(value) ? (value as Record<string, unknown> | null) : null;
}

function reportBothKeys(source: YamlSource, path: YamlPath): ConfigIssue {
  const holder = path.length === 0 ? 'The file' : `\`${formatYamlPath(path)}\``;
  return {
    code: 'MEDIC_CONFIG_INVALID',
    at: source.getKeyPosition(path, 'subjects'),
    message: `${holder} has both \`services\` and \`subjects\`, which are two names for one setting. Move the entries of \`subjects\` to \`services\`.`,
  };
}
