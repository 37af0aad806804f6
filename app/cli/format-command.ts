import { sep } from 'node:path';
import { quote } from '../../src/host/quote.js';
import { packageRoot } from '../../src/util/package-root.js';

/** The command that runs Medic: its name if npm installed it, or its path in a checkout. */
export const MEDIC = packageRoot().includes(`${sep}node_modules${sep}`) ? 'medic' : './medic';

/** The options that locate an instance. Default or omitted values are left out of printed commands. */
export interface InstanceLocation {
  readonly home?: string;
  readonly config?: string;
}

/**
 * Formats a command as the user must type it for this instance, such as `./medic trail tikv/7 --home '/my files/x'`.
 */
export function formatCliCommand(words: string, place: string | InstanceLocation): string {
  const { home, config } = typeof place === 'string' ? { home: place } : place;
  const options = [
    home === undefined || home === '.medic' ? '' : ` --home ${quoteIfNeeded(home)}`,
    config === undefined ? '' : ` --config ${quoteIfNeeded(config)}`,
  ];
  return `${MEDIC} ${words}${options.join('')}`;
}

/** Quotes a shell word if necessary. */
export const quoteIfNeeded = (text: string): string => (/^[\w./:=@%+,-]+$/.test(text) ? text : quote(text));
