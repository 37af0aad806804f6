import { findKeepNote } from './keep-note.js';
import { MASK } from './plain-text.js';
import { type Expected, expectAfter, isSettingName } from './secrets/harmless.js';
import { hideInSetting, type LineContext } from './secrets/setting-line.js';

/**
 * Hides every value in a text unless its shape shows that it is harmless, as that of a path, an address, a size or a switch
 * does. The redactor looks for what is secret, and so misses a password that a person chose and that has no telling name.
 * This looks for what is not. Names, quotes, indentation and line breaks stay.
 *
 * The function is pure, and hiding its result again changes nothing. Workflows must not call it: its rules change between
 * releases.
 */
export function hideValues(text: string): string {
  let [before, after] = [text, hideOnce(text)];
  // Hiding one word can take away what made another look harmless. Real text settles at once.
  for (let round = 0; after !== before; round++) {
    if (round === MAX_ROUNDS) return text.replace(/\S.*/g, MASK);
    [before, after] = [after, hideOnce(after)];
  }
  return after;
}

const MAX_ROUNDS = 8;
/** A longer line is hidden whole. */
const MAX_LINE_LENGTH = 16_384;

function hideOnce(text: string): string {
  const blocks: Block[] = [];
  let continued: Expected | undefined;
  const lines = text.split('\n').map((line) => {
    if (line.length > MAX_LINE_LENGTH) return MASK;
    const { code, marker, comment } = splitComment(line);
    if (code.trim() === '') return code + marker + hideInComment(comment);
    const context = enterBlocks(blocks, code);
    const [record = ''] = (!continued && RECORD.exec(code)) || [];
    const start = continued || record ? 'value' : context.start;
    const shown = hideInSetting(code.slice(record.length), {
      ...context,
      start,
      ...(continued && { expected: continued }),
    });
    continued = code.trimEnd().endsWith('\\') ? shown.expected : undefined;
    // What looks like a comment may be the rest of a password.
    const mayBeValue =
      comment.trim() !== '' &&
      (shown.text.trimEnd().endsWith(MASK) || (code.trim().split(/\s/).length === 1 && shown.expected.secret));
    return record + shown.text + marker + hideInComment(comment, mayBeValue);
  });
  return lines.join('\n');
}

/** Lines whose start has fixed columns, none of which is a password. */
const RECORD = new RegExp(
  `^\\s{0,100}(?:${[
    // A rule of pg_hba.conf, up to its options.
    String.raw`(?:local|host(?:no)?(?:ssl|gssenc)?)(?:\s+[\w"+@,./:-]+){2,4}\s+(?:trust|reject|scram-sha-256|md5|password|gss|sspi|ident|peer|ldap|radius|cert|pam)`,
    // The schedule of a cron job.
    String.raw`(?:(?:\*|\d\d?)(?:[,/-]\d\d?){0,30}\s+){4}(?:\*|\d)(?:[,/-]\d){0,7}(?:\s+root)?`,
    String.raw`#!/[\w/.-]{1,100}(?: (?:ba)?sh| python3?| perl)?`,
    '-----(?:BEGIN|END) [A-Z ]{1,40}-----',
  ].join('|')})(?!\\S)`,
);

const COMMENT_LINE = /^(\s*)((?:#+(?!!\/)|;+|\/\/+(?!\w+[./])|\/\*+|<!--|--(?=\s)|%+(?=\s))\s*)(.*)$/s;
/** Quoted text is matched too, so that a `#` in it is passed over. */
const LATER_COMMENT = /"[^"]{0,1000}"|'[^']{0,1000}'|(?<=[^\s=:]\s{1,100})(?:#+|\/\/(?=\s))\s*/g;

/** Joined together, the parts are the line. */
export function splitComment(line: string): { code: string; marker: string; comment: string } {
  const [, code, marker, comment = ''] = COMMENT_LINE.exec(line) ?? [];
  if (code !== undefined && marker !== undefined) return { code, marker, comment };
  for (const { 0: found, index } of /#|\/\//.test(line) ? line.matchAll(LATER_COMMENT) : [])
    if (!/^["']/.test(found))
      return { code: line.slice(0, index), marker: found, comment: line.slice(index + found.length) };
  return { code: line, marker: '', comment: '' };
}

/** A setting that is commented out is treated as one. Of prose, only a request to leave something as it is stays. */
function hideInComment(comment: string, mayBeValue = false): string {
  if (comment === '' || comment === MASK) return comment;
  const body = comment
    .trimEnd()
    .replace(/(?:\*\/|-->)$/, '')
    .trimEnd();
  if (!/[\p{L}\p{N}]/u.test(body) && /^(.?)\1*$/u.test(body)) return comment;
  const { code, marker, comment: remark } = splitComment(body);
  const [, name] = /^([\w.$-]{1,200})\s*=/.exec(code) ?? [];
  const [record = ''] = RECORD.exec(code) ?? [];
  const start = record ? 'value' : 'known-name';
  const shown = record + hideInSetting(code.slice(record.length), { expected: {}, start, isAmongSecrets: false }).text;
  const isAssignment = name !== undefined && (isSettingName(name) || /^[A-Z_]+$/.test(name));
  const isProse =
    !isAssignment && (shown.includes(MASK) || (/^\S+:/.test(code) && !isSettingName(code.split(':', 1)[0] ?? '')));
  const note = findKeepNote(body);
  const setting = shown + marker + (remark === '' ? '' : MASK);
  const hidden = mayBeValue || isProse || note ? [body === note ? '' : MASK, note].filter(Boolean).join(' ') : setting;
  return hidden + comment.slice(body.length);
}

/** A section, or a name whose value is on the lines that are indented under it. */
interface Block {
  readonly indent: number;
  readonly name: string;
}

const SECTION_INDENT = -1;
const MAX_DEPTH = 50;
const HOLDS_SECRETS = /(?:pass(?:word|wd)s?|secrets?|tokens|keys|credentials|communities|users|accounts|logins)$/i;

/** Updates `blocks` to those that a line is in or opens, and returns what they say about the line. */
function enterBlocks(blocks: Block[], code: string): LineContext {
  const text = code.trim();
  const isItem = text.startsWith('- ');
  const section = /^\[+([^\]]{1,200})\]+$/.exec(text)?.[1];
  // YAML lets a list's items start under its name.
  const indent = section ? SECTION_INDENT : code.length - code.trimStart().length + (isItem ? 1 : 0);
  while ((blocks.at(-1)?.indent ?? Number.NEGATIVE_INFINITY) >= indent) blocks.pop();
  const parent = blocks.at(-1);
  const isAmongSecrets = blocks.some(({ name }) => HOLDS_SECRETS.test(name));
  const [, opened = section] =
    /^["'<]?([\w.$-]{1,200})["'>]?\s{0,100}(?:[:=]>?)?\s{0,100}(?:[{[(]|[|>][+-]?)?$/.exec(text) ?? [];
  if (opened && blocks.length < MAX_DEPTH) blocks.push({ indent, name: opened });
  const isListed = parent && parent.indent !== SECTION_INDENT && /^(?:- |["'\d])/.test(text);
  const expected = isAmongSecrets ? { secret: true } : isListed ? expectAfter(parent.name) : {};
  return { expected, start: 'name', isAmongSecrets };
}
