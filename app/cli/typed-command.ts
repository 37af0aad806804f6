import { sep } from 'node:path';
import { quote } from '../../src/host/quote.js';
import { packageRoot } from '../../src/util/package-root.js';

/** How this Medic is called: by name where npm installed it, by its path in a checkout. */
export const MEDIC = packageRoot().includes(`${sep}node_modules${sep}`) ? 'medic' : './medic';

/** Where a verb works, as its options say; what is the default or absent need not be typed. */
export interface Place {
  readonly home?: string;
  readonly config?: string;
}

/** A command as it has to be typed for its place: `./medic trail tikv/7 --home '/my files/x'`. */
export function typedCommand(words: string, place: string | Place): string {
  const { home, config } = typeof place === 'string' ? { home: place } : place;
  const options = [
    home === undefined || home === '.medic' ? '' : ` --home ${typedWord(home)}`,
    config === undefined ? '' : ` --config ${typedWord(config)}`,
  ];
  return `${MEDIC} ${words}${options.join('')}`;
}

/** A word for a shell; in quotes only where it needs them. */
export const typedWord = (text: string): string => (/^[\w./:=@%+,-]+$/.test(text) ? text : quote(text));
