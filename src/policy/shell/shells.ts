import type { Word } from '../classifier.js';
import type { Shell } from './dialect.js';
import { isLiteral } from './words.js';
import type { WrappedCommand } from './wrapped-command.js';

const LONG_OPTIONS = /^--(noprofile|norc|posix)$/;
const SHORT_OPTIONS = /^[-+][euxfnvc]*$/;
const SET_NAMES = /^(pipefail|errexit|nounset|noglob|noexec|xtrace|verbose)$/;

/** A shell that would read its script from a file or standard input is reported as unclear. */
export function unwrapShell(args: readonly Word[], shell: Shell): WrappedCommand {
  const options = readShellOptions(args);
  if (!options) return unclear(`the command uses a ${shell} option that Medic cannot parse`);
  if (!options.fromText) return unclear('the shell would read its script from a file or from standard input');
  const script = args[options.next];
  if (!script) return unclear('no script was given');
  // Words after the script become its `$0`, `$1` and so on. They are values, not code.
  if (!args.slice(0, options.next + 1).every(isLiteral)) return unclear('the script is built at run time');
  return { kind: 'runs', transparent: true, runs: [{ kind: 'script', text: script.text, shell }] };
}

function readShellOptions(args: readonly Word[]): { fromText: boolean; next: number } | null {
  let fromText = false;
  let at = 0;
  for (; at < args.length; at += 1) {
    const text = args[at]?.text ?? '';
    if (text === '--' || text === '-') return { fromText, next: at + 1 };
    if (/^[-+][euxfnv]*o$/.test(text)) {
      at += 1;
      if (!SET_NAMES.test(args[at]?.text ?? '')) return null;
    } else if (SHORT_OPTIONS.test(text)) fromText ||= text.startsWith('-') && text.includes('c');
    else if (!LONG_OPTIONS.test(text)) return /^[-+]/.test(text) ? null : { fromText, next: at };
  }
  return { fromText, next: at };
}

const unclear = (reason: string): WrappedCommand => ({ kind: 'unclear', reason });
