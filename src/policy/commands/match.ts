import type { Inventory } from '../inventory.js';
import { encodeArgument } from '../readers/forms.js';
import { checkFile, checkHost, type Finding } from '../readers/reader.js';
import { literal } from '../shell/words.js';
import { listEnds, type Synopsis } from './synopsis.js';
import type { ValueCheck } from './word-pattern.js';

const MAX_ARGUMENTS = 32;
const MAX_ARGUMENT_LENGTH = 500;

/** A client such as `varnishadm` sends its arguments as a line of text, so a line break would start another command. */
const isPlainArgument = (text: string): boolean => text.length <= MAX_ARGUMENT_LENGTH && !/\p{Cc}/u.test(text);

const VALUE_CHECKS: Readonly<Record<ValueCheck, (value: string, inventory: Inventory) => Finding>> = {
  file: (path) => checkFile(literal(path), true),
  host: checkHost,
  unit: (name, { units = [] }) => (units.includes(name.replace(/\.service$/, '')) ? 'reads' : 'unknown'),
};

/** `ask` means that the arguments fit, but that one of them names a secret file or an unknown host. */
export type Match = 'yes' | 'no' | { readonly ask: string };

export function matchExactly(form: Synopsis | undefined, args: readonly string[], inventory: Inventory): Match {
  if (!form || args.length > MAX_ARGUMENTS || !args.every(isPlainArgument)) return 'no';
  let doubt: Match = 'no';
  const fits = (allowsDoubt: boolean) =>
    listEnds(form, [0], ({ pattern, check }, starts) =>
      starts.flatMap((at) => {
        const text = args[at];
        if (text === undefined || !pattern.test(encodeArgument(text))) return [];
        const finding = check ? VALUE_CHECKS[check](text.replace(/^--[^=]*=/, ''), inventory) : 'reads';
        if (typeof finding === 'object') doubt = finding;
        return finding === 'reads' || (allowsDoubt && finding !== 'unknown') ? at + 1 : [];
      }),
    ).includes(args.length);
  if (fits(false)) return 'yes';
  return fits(true) ? doubt : 'no';
}

/** Other words may come between those of the form. Quotes hide nothing, because many clients split an argument again. */
export function containsForm(form: Synopsis | undefined, args: readonly string[]): boolean {
  if (!form) return false;
  const words = args.flatMap((text) => text.split(/[\s;]+/));
  const ends = listEnds(form, [0], ({ pattern }, starts) => {
    const first = Math.min(...starts);
    const found = words.findIndex((word, at) => at >= first && pattern.test(word));
    return found < 0 ? [] : [found + 1];
  });
  return ends.length > 0;
}
