import { isPair, isSeq, parseDocument, visit } from 'yaml';
import { hideValues } from '../../domain/text/hide-values.js';
import { MASK } from '../../domain/text/plain-text.js';
import type { Fact } from './host-facts.js';
import { hideValue, type KeyedHash, mayBeSecret } from './keyed-hash.js';
import { describeLines } from './path-facts.js';
import type { Records } from './records.js';
import { redactLines, withoutDigest } from './secrets.js';

/** Reads the Compose and env files that define a container. Their paths are the machine's, not the container's. */
export function parseComposeFiles(records: Records, secrets: readonly string[], hash: KeyedHash) {
  const facts = records.names('compose-missing').map((path): Fact => ['file', path, null]);
  const lines: Record<string, readonly string[]> = {};
  for (const [path, text] of records.all('compose')) {
    const masked = /\.ya?ml$/.test(path) ? maskCompose(text) : text.replace(/.+/g, maskEnvLine);
    const isRestricted = RESTRICTED_FILE.test(records.all('compose-modes').get(path) ?? '');
    const original = text.split('\n');
    const shown = (masked === null ? null : redactLines(isRestricted ? hideValues(masked) : masked, secrets))?.map(
      (line, at) => (line === original[at] ? line : hideValue(original[at] ?? '', hash, withoutDigest(line))),
    );
    if (shown) lines[path] = shown;
    facts.push(['file', path, shown ? describeLines(shown) : hideValue(text, hash)]);
  }
  const openFiles = [...records.all('compose-modes')].flatMap(([path, modes]) => (isOpenPath(modes) ? path : []));
  return { facts, lines, openFiles };
}

/** Reads the output of `namei -m`, which has the mode of each folder on the way to a file, and of the file. */
const isOpenPath = (modes: string): boolean => /^ +-.{6}r/m.test(modes) && !/^ +d.{8}[-T]/m.test(modes);

const RESTRICTED_FILE = /^ +-.{6}-/m;

/** Any other line may be part of a value, or a comment with an old one. */
function maskEnvLine(line: string): string {
  const [, start, name, , value = ''] = /^((?:#|export )?\s*([\w.-]{1,60})=)(["']?)(.*)\3$/.exec(line) ?? [];
  if (name === undefined || (/^=*$/.test(value) && /[a-z]/.test(name))) return MASK;
  return mayBeSecret(name, value) ? start + MASK : line;
}

/** In a command that is written as a list, such an option's value may be on the next line. */
const SECRET_OPTION = /^(-a|--[\w.-]*(pass(word)?|auth|token|secret|key))$/i;

/** Returns `null` if the file does not parse, because its variables cannot be told from the rest. */
function maskCompose(text: string): string | null {
  const document = parseDocument(text);
  if (document.errors.length > 0) return null;
  let [masked, done] = ['', 0];
  visit(document, {
    Scalar(role, { source = '', range }, path) {
      const keys = path.filter(isPair).map(({ key }) => String(key));
      if (role === 'key' || !range) return;
      const list = path.at(-1);
      const [, prefix = '', value = source] = (isSeq(list) && /^([\w.-]+=)(.*)$/s.exec(source)) || [];
      const isVariable = keys.some((key) => /^(environment|args|content|x-.*)$/.test(key));
      const isSecret =
        (isSeq(list) && SECRET_OPTION.test(String(list.items[Number(role) - 1]))) ||
        (isVariable && mayBeSecret(prefix.slice(0, -1) || (keys.at(-1) ?? ''), value));
      if (!isSecret || /^\$\{?\w+\}?$/.test(value)) return;
      masked += text.slice(done, range[0]) + prefix + text.slice(range[0], range[1]).replace(/\S.*/g, MASK);
      done = range[1];
    },
  });
  return masked + text.slice(done);
}
