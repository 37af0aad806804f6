/*
 * Secrets that have no name or known format, and show only in a whole file and in who may read it. The redactor cannot
 * apply these rules to any text, because a log or a command's output is full of IDs that look the same.
 */
import { MASK } from './plain-text.js';
import { looksGenerated, PLACEHOLDER } from './secrets/names.js';
import { looksRandom } from './secrets/random.js';

/** Whether every user of the host may read a file. Git does not record that, so its files are `unknown`. */
export type Audience = 'everyone' | 'restricted' | 'unknown';

const SAMPLE_CHARS = 65_536;

/** Checks whether a file is a bare key or password, a dump of a database, or binary data that is not for everyone. */
export function hasSecretShape(text: string, audience: Audience): boolean {
  const start = text.slice(0, SAMPLE_CHARS);
  return isDump(text) || isBareSecret(start, audience) || (audience === 'restricted' && isBinary(start));
}

/** A dump without rows is only a schema. */
const isDump = (text: string): boolean =>
  /^(?:-- (?:MySQL|MariaDB|PostgreSQL database|phpMyAdmin SQL)(?: cluster)? dump|PRAGMA foreign_keys=OFF;)/im.test(
    text.slice(0, 500),
  ) && /^(?:INSERT INTO|REPLACE INTO|COPY) (?![\w."`]{0,60}migrations\b)/m.test(text);

/**
 * A text file with a few bytes in another encoding, or with zeros after a crash, is still text. A small database file is
 * mostly text too, so it is known by its header. That of an RDB file is its server's name and a version.
 */
const isBinary = (text: string): boolean =>
  /^(?:SQLite format 3\0|PGDMP|[A-Z]{5,6}\d{3,4}[^\s -~])/.test(text) ||
  (text.match(/(?![\s\0])[\p{Cc}\uFFFD]/gu)?.length ?? 0) > text.length / 5;

/** A user name and a password, and perhaps a domain. */
const MAX_LOGIN_LINES = 3;
/** A number, version, size, time, path, host, address or state, as a PID file or a marker holds one. */
const PLAIN_VALUE =
  /^(?:-?\d{1,13}[A-Za-z]{0,3}|v?\d+[.:-][\d.:/TZ+-]+(?:-[a-z]+\.?\d*)?|\.{0,2}\/[a-z\d_./@*-]*|[a-z\d*-]*(?:\.[a-z\d-]+)+(?::\d+)?|[a-z]+:\/\/\S*|[a-z][a-z\d-]*:\d{2,5}|[\da-f:]*::[\da-f:]*|[A-Za-z]+-\d{1,3}|MANIFEST-\d+|true|false|yes|no|on|off|ok|none|enabled|disabled|primary|master|replica|standby|production|staging|localhost|root)$/;
/** An assignment, an option, a section, or a line of JSON, XML or YAML. */
const SYNTAX = /^[\w.-]+=(?!=?$)|^[A-Z_]+=$|^-[-a-zXD]|^[[{<].*[\]}>]$|^\W+$|^[a-z_-]+[:;]$/;
/** A setting that is commented out, such as `#OPTIONS=""`, is no more a password than the setting is. */
const hasSyntax = (line: string): boolean => SYNTAX.test(line) || SYNTAX.test(line.replace(/^[#;]+/, ''));
/** Forty digits are nearly always a commit or a node's ID. */
const isHexKey = (word: string): boolean => /^(?:0x)?[\da-f]{32,}$/i.test(word) && word.length !== 40;
/** Consul, Nomad and Splunk issue their tokens in this form. */
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;
const looksLikeKey = (word: string): boolean => isHexKey(word) || UUID.test(word) || looksRandom(word);

/** Leaves out short hashes, and names, paths and records that have several parts. */
const isGeneratedWord = (word: string): boolean =>
  !/^[\da-f]+$|[-_.]|^[^+=]*\/[^+=]*$/.test(word) && looksGenerated(word);

function isBareSecret(text: string, audience: Audience): boolean {
  const lines = text.split('\n').flatMap((line) => (/^\s*(?:[#;](?:\s|$)|$)/.test(line) ? [] : line.trim()));
  if (lines.some((line) => /[\s\0]/.test(line) || hasSyntax(line))) return false;
  const values = lines.filter((line) => !PLAIN_VALUE.test(line) && !PLACEHOLDER.test(line));
  const isShort = lines.length <= MAX_LOGIN_LINES;
  if (audience === 'restricted' && values.some((line) => isShort || isGeneratedWord(line))) return true;
  const isKey = (line: string) => looksRandom(line) || isHexKey(line) || (lines.length === 1 && isGeneratedWord(line));
  return values.filter(isKey).length > (isShort ? 0 : lines.length / 2);
}

/** The end of a label that says that its value identifies or verifies something. */
const PUBLIC_LABEL =
  /(?:(?:[\W_]|^)(?:id|ID)|[a-z]I[dD]|[Uu]uid|UUID|g?uid|myid|fsid|(?:sha\d*|SHA\d*|md5)(?! \w| $)|[Ss]um|[Dd]igest|[Ff]ingerprint|integrity|commit|[Rr]evision|[Vv]ersion|[Ii]mage(?:: \S{1,100})?|[Tt]ag|[Pp]ub(?:lic)?[_-]?[Kk]ey|ssh-(?:rsa|ed25519)|nistp\d+|h1)["']?[ \t:=]+["']?$/;
/** A public PEM block is matched whole, so that its lines are passed over. */
const WORD =
  /-----BEGIN (?:CERTIFICATE|PUBLIC KEY|DH PARAMETERS)-----[^-]{0,16384}|[\w+/-]{8,4096}(?:={1,2}(?![^\s"',;<]))?/g;
/** `USER:PASSWORD`, with or without a host before it. */
const LOGIN_LINE =
  /^((?:\S{1,200}[ \t]{1,40})?(?:[\w.@*-]{1,200}:){1,4})(?![\d.]+\r?$|[\da-f]{1,4}\r?$|\/)[^\s:]{4,200}(?<![;,"])(?=\r?$)/gm;

/** Masks the generated values and the logins in a file that is not known to be for everyone, whatever their names are. */
export function maskUnnamedSecrets(text: string, audience: Audience): string {
  if (audience === 'everyone') return text;
  const masked = text.replace(WORD, (word, at: number) => {
    const before = text.slice(Math.max(0, at - 120), at);
    const last = word.slice(word.lastIndexOf('/') + 1);
    if (last !== word && looksLikeKey(last) && /\bhttps?:\S*$/.test(before))
      return word.slice(0, -last.length).replace(/[^/]+/g, (part) => (looksRandom(part) ? MASK : part)) + MASK;
    if (word.startsWith('-----') || !looksLikeKey(word)) return word;
    const isName = /^(?:[ \t]{0,40}[=(]|"?: )/.test(text.slice(at + word.length, at + word.length + 42));
    const isPlace = /^\/[a-z]{3,10}\/|^sha\d+-/.test(word);
    return isName || isPlace || PUBLIC_LABEL.test(before) ? word : MASK;
  });
  const isListOfLogins =
    audience === 'restricted' && /^\s*$/.test(masked.replace(LOGIN_LINE, '').replace(/^#.*/gm, ''));
  return isListOfLogins ? masked.replace(LOGIN_LINE, `$1${MASK}`) : masked;
}
