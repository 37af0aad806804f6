import { MASK } from '../plain-text.js';
import {
  type Expected,
  expectAfter,
  type Harmless,
  isAddress,
  isOption,
  isSettingName,
  judgeWord,
  MAX_WORD_LENGTH,
} from './harmless.js';

/** What is known about a line from the lines before it. */
export interface LineContext {
  readonly expected: Expected;
  /** `name` if the line may start with any name, `known-name` in a comment, and `value` if it continues another. */
  readonly start: 'name' | 'known-name' | 'value';
  /** Set in a block such as `passwords:`, whose names are those of accounts. */
  readonly isAmongSecrets: boolean;
}

interface Token {
  readonly text: string;
  readonly kind: 'word' | 'quote' | 'assign' | 'punctuation';
  /** The spaces before it. */
  readonly gap: string;
}

type Role = Harmless | 'name' | 'hidden' | 'syntax';

/** A quote or a colon inside a word belongs to it, as in `it's` and `db:5432`. */
const TOKEN = new RegExp(
  String.raw`(\s*)(?:(["'\`])|(=>|[:+?]?=|:(?=[\s"'{[]|$)|(?<=["']):)|((?:${MASK.replace(/\W/g, '\\$&')}|[$%]\{[\w.:-]{1,100}\}|(?<=\w)\[\d{1,4}\]|\\\S|["'\`](?=\w)|:(?=\[redacted)|:(?![\s"'{[=]|$)|[^\s"'\`:=,;()<>[\]{}])+)|(\S))`,
  'gy',
);

const tokenize = (line: string): readonly Token[] =>
  Array.from(line.matchAll(TOKEN), ([all, gap = '', quote, assign, word]) => ({
    text: all.slice(gap.length),
    kind: quote ? 'quote' : assign ? 'assign' : word ? 'word' : 'punctuation',
    gap,
  }));

/**
 * Hides the words of one line that are neither names nor harmless values. Quotes and brackets stay, so that the file still
 * parses.
 *
 * @returns The line, and what a line that continues it would start with.
 */
export function hideInSetting(line: string, context: LineContext): { text: string; expected: Expected } {
  const code = line.trimEnd();
  const tokens = tokenize(code);
  const { roles, expected } = assignRoles(tokens, context);
  spreadHidden(tokens, roles);
  if (isBarePhrase(tokens, roles)) roles[0] = 'hidden';
  return { text: joinTokens(tokens, roles) + line.slice(code.length), expected };
}

function assignRoles(tokens: readonly Token[], context: LineContext) {
  const first = tokens.findIndex(({ kind, text }) => kind === 'word' && text !== '-');
  let { expected } = context;
  const roles = tokens.map(({ kind, text, gap }, at): Role => {
    if (kind !== 'word') return 'syntax';
    const isFirst = at === first && context.start !== 'value';
    const isAssigned = isAssignedName(tokens, at, { isFirst, expected });
    if (
      isAssigned ||
      isTag(tokens, at) ||
      (isFirst && isDirective(tokens, at, context)) ||
      isNextOption(tokens, at) ||
      isSubcommand(tokens, at, expected)
    ) {
      const labelled = expectAfter(text);
      // In a list of logins, `user` may be an account.
      if (context.isAmongSecrets && !labelled.number) expected = { secret: true };
      else expected = text === 'user' && !isAssigned ? {} : labelled;
      return 'name';
    }
    // As in `host::(/run/db.sock)/db/user/password`, this is the rest of a value and not a path.
    const isRest = gap === '' && tokens[at - 1]?.text === ')' && text.length > 2;
    const role = (isRest ? null : judgeWord(text, expected)) ?? 'hidden';
    if (/\w/.test(text) && !expected.secret) expected = expectAfterValue(text, tokens[at + 1], expected);
    return role;
  });
  return { roles, expected };
}

/** Nothing shows that an unknown word before hidden ones is a name, and not the start of a passphrase. */
const isBarePhrase = (tokens: readonly Token[], [first, ...rest]: readonly Role[]): boolean =>
  first === 'name' &&
  tokens[1]?.kind === 'word' &&
  !isSettingName(tokens[0]?.text ?? '') &&
  !isOption(tokens[0]?.text ?? '') &&
  rest.every((role) => role === 'hidden' || role === 'syntax');

/** Checks for the second half of a name, as in `sentinel failover-timeout`. */
const isSubcommand = ([first, second, third]: readonly Token[], at: number, expected: Expected): boolean =>
  at === 1 &&
  first?.kind === 'word' &&
  third !== undefined &&
  /^[a-z]+(?:[-_][a-z]+)+$/.test(second?.text ?? '') &&
  judgeWord(second?.text ?? '', { secret: expected.secret }) !== null;

/** A value never vouches for a name after it: in `db user tulip`, `user` may be the account. */
function expectAfterValue(word: string, next: Token | undefined, before: Expected): Expected {
  if (next?.text === ',' && (before.name || before.number)) return before;
  if (word.length > MAX_WORD_LENGTH || word.includes(MASK)) return {};
  if (isAddress(word) || word.includes('/')) return {};
  const { secret, number } = expectAfter(word);
  return { secret, number };
}

const NAME = /^[-+$!%@/*]{0,2}\w[\w./@*$[\]-]{0,200}$/;

/** Checks for `name = `, `"name": ` or `['name'] => `. Inside a value, `=` and `:` may be part of a password. */
function isAssignedName(
  tokens: readonly Token[],
  at: number,
  { isFirst, expected }: { readonly isFirst: boolean; readonly expected: Expected },
): boolean {
  const [previous, { text = '', gap = '' } = {}] = [tokens[at - 1], tokens[at]];
  const isQuoted = previous?.kind === 'quote' && gap === '' && tokens[at + 1]?.kind === 'quote';
  const after = at + (isQuoted ? 2 : 1);
  const sign = tokens[after]?.text === ']' ? after + 1 : after;
  if (tokens[sign]?.kind !== 'assign' || !NAME.test(text)) return false;
  if (isFirst && (previous?.text !== '-' || tokens[sign].text === ':' || /^[A-Z]+$/.test(text))) return true;
  const before = tokens[at - (previous?.kind === 'quote' && gap === '' ? 2 : 1)];
  const startsValue = before?.kind === 'assign' || (before?.kind === 'word' && at === 1);
  if (expected.secret && startsValue) return false;
  if (isSettingName(text) || /^[A-Z]+(?:_[A-Z\d]+)+$/.test(text)) return true;
  const isSetApart = !expected.secret && tokens[sign].gap !== '' && tokens[sign].text !== ':';
  const opensValue =
    tokens[sign + 1]?.kind === 'quote' && tokens[sign + 2]?.gap === '' && tokens[sign + 2]?.kind !== 'punctuation';
  return !startsValue && (isQuoted || isSetApart || (opensValue && !expected.secret));
}

/** Checks for an element's name in a line of XML, or a section's name. */
function isTag(tokens: readonly Token[], at: number): boolean {
  const [opening, text = ''] = [tokens[0]?.text, tokens[at]?.text];
  if (opening === '<')
    return tokens[at - 1]?.text === '<' && tokens[at]?.gap === '' && /^[/?]?[A-Za-z][\w:.-]*\/?$/.test(text);
  const isSection = tokens.every((one, index) => index === at || one.text === (index < at ? '[' : ']'));
  return opening === '[' && tokens.length <= 5 && isSection && tokens.length > at + 1 && NAME.test(text);
}

/** Checks whether a line's first word is a name that its value follows without `=`, as in `Port 22`. */
function isDirective(tokens: readonly Token[], at: number, { start }: LineContext): boolean {
  const [text = '', next] = [tokens[at]?.text, tokens[at + 1]];
  const opensBlock = next?.text === '{' || next?.text === '(' || next?.text === '[';
  if (at > 0 || !next || (next.gap === '' && !opensBlock) || next.text === '\\') return false;
  return isSettingName(text) || (start === 'name' && /^[A-Za-z][A-Za-z_.-]{0,60}$/.test(text));
}

/** An option ends the value before it. `--` and a word straight after `=` may be a password. */
const isNextOption = (tokens: readonly Token[], at: number): boolean =>
  isOption(tokens[at]?.text ?? '') && tokens[at - 1]?.kind !== 'assign';

/**
 * A password may have spaces and punctuation. So whatever is joined to the end of a hidden word is hidden too, and so are
 * the numbers and common words on either side of it.
 */
function spreadHidden(tokens: readonly Token[], roles: Role[]): void {
  for (const step of [1, -1]) {
    let [isNear, isJoined] = [false, false];
    for (let at = step > 0 ? 0 : tokens.length - 1; at >= 0 && at < tokens.length; at += step) {
      isJoined &&= step > 0 && tokens[at]?.gap === '';
      const role = roles[at];
      if (role === 'syntax' && tokens[at]?.kind !== 'quote') continue;
      if ((role === 'likely' && isNear) || (role === 'certain' && isJoined)) roles[at] = 'hidden';
      isNear = roles[at] === 'hidden';
      isJoined = isNear;
    }
  }
}

/** Hidden words in a row become one mask, which does not show how many there are. */
function joinTokens(tokens: readonly Token[], roles: readonly Role[]): string {
  let [done, pending, isAfterMask] = ['', '', false];
  for (const [at, { text, kind, gap }] of tokens.entries()) {
    if (roles[at] === 'hidden') {
      if (!isAfterMask) done += pending + gap + MASK;
      [pending, isAfterMask] = ['', true];
    } else {
      pending += gap + text;
      isAfterMask &&= roles[at] === 'syntax' && kind !== 'quote';
    }
  }
  return done + pending;
}
