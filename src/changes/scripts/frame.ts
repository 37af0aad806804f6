import { quote } from '../../util/quote.js';
import { readShellFile } from '../../util/shell-file.js';

/** A part of a change's script. frame.sh lists the functions that a kind of change defines. */
export interface ScriptPart {
  /** Bash variables to define at the top of the script. Their values are quoted, to prevent shell injection. */
  readonly variables: Readonly<Record<string, string | readonly string[]>>;
  readonly functions: string;
}

/** The script needs bash 4.2 or later. Its argument selects the operation to run. */
export const buildScript = (...parts: readonly ScriptPart[]): string =>
  `${formatVariables(parts)}\n${buildFixedText(parts)}`;

export const buildFixedText = (parts: readonly ScriptPart[]): string =>
  [readScripts('defaults.sh'), ...parts.map(({ functions }) => functions), readScripts('frame.sh')].join('\n');

export const formatVariables = (parts: readonly ScriptPart[]): string =>
  parts.flatMap(({ variables }) => Object.entries(variables).map(formatVariable)).join('\n');

const formatVariable = ([name, value]: readonly [string, string | readonly string[]]): string =>
  typeof value === 'string' ? `${name}=${quote(value)}` : `${name}=(${value.map(quote).join(' ')})`;

/** A shell file, by its path from this folder. */
export type ScriptFile = `${string}.sh`;

export const readScripts = (...files: readonly ScriptFile[]): string =>
  files.map((file) => readShellFile(`src/changes/scripts/${file}`)).join('\n');
