import type { FileFormat } from '../../domain/drift/comparison.js';
import { parseIni } from './parse-ini.js';
import { parseToml } from './parse-toml.js';
import { parseJson, parseYaml } from './parse-yaml.js';
import type { Parsed } from './setting.js';

export interface Format {
  readonly name: FileFormat;
  /** Returns `null` if the parser gave up without finding an error, for example on very deep nesting. */
  readonly parse: (text: string) => Parsed | null;
}

const UNIT_PATH = /\.(service|socket|timer|mount|slice|target|path)$|\/systemd\/.*\.conf$/;

/** Chooses a file's format by its path or, if that says nothing, by the text that it had when the node was healthy. */
export function findFormat(path: string, healthyText: string): Format | null {
  if (/\.ya?ml$/.test(path)) return buildFormat('YAML', parseYaml);
  if (path.endsWith('.toml')) return buildFormat('TOML', parseToml);
  if (UNIT_PATH.test(path)) return buildFormat('INI', (text) => parseIni(text, 'unit'));
  if (path.endsWith('.json') || healthyText.trimStart().startsWith('{')) return buildFormat('JSON', parseJson);
  // Without a section, a `.conf` file of assignments may be a shell script, in which order and spaces matter.
  const isIni = /\.(ini|cnf)$/.test(path) || (/\.(conf|cfg)$/.test(path) && /^\[.+\]\r?$/m.test(healthyText));
  return isIni ? buildFormat('INI', (text) => parseIni(text, 'ini')) : null;
}

const buildFormat = (name: FileFormat, parse: (text: string) => Parsed): Format => ({
  name,
  parse(text) {
    try {
      return parse(text);
    } catch {
      return null;
    }
  },
});
