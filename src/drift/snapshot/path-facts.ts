import { createHash, X509Certificate } from 'node:crypto';
import { instant } from '../../domain/ids.js';
import { getAudience, hasSecretName } from '../../policy/secret-files.js';
import type { Fact } from './host-facts.js';
import type { Records } from './records.js';
import { type KeyedHash, redactLines } from './secrets.js';
import type { Inode, Snapshot } from './snapshot.js';

const TYPES: Readonly<Record<number, string>> = { 1: 'fifo', 4: 'directory', 8: 'file', 10: 'symlink', 12: 'socket' };

/** A snapshot does not store the text of a secret file. It stores a description that starts with this prefix. */
export const SECRET_FILE = 'secret file';

export function parseStat(text: string): { readonly inode: Inode; readonly owner: string; readonly mode: string } {
  const [hexMode = '', ...fields] = text.split(' ');
  const [number = '', size, born, modified, changed] = fields.slice(-5);
  const bits = Number.parseInt(hexMode, 16);
  const toMs = (seconds: string | undefined) => Number(seconds) * 1000 || 0;
  return {
    owner: fields.slice(0, -5).join(' '),
    mode: (bits & 0o7777).toString(8).padStart(4, '0'),
    inode: {
      type: TYPES[bits >> 12] ?? 'device',
      number,
      sizeBytes: Number(size),
      bornAtMs: toMs(born),
      modifiedAtMs: toMs(modified),
      changedAtMs: toMs(changed),
    },
  };
}

export function parseMetadata(records: Records): { readonly facts: Fact[]; readonly inodes: Record<string, Inode> } {
  const facts = records.names('missing').map((path): Fact => ['entry', path, null]);
  const inodes: Record<string, Inode> = {};
  for (const [path, text] of records.all('stat')) {
    const { inode, owner, mode } = parseStat(text);
    const target = records.all('link').get(path);
    inodes[path] = inode;
    facts.push(['entry', path, target === undefined ? inode.type : `symlink to ${target}`]);
    if (target === undefined) facts.push(['owner', path, owner], ['mode', path, mode]);
  }
  for (const line of (records.output('attributes') ?? '').split('\n')) {
    const [, flags = '', path = ''] = /^(\S+) (\/.*)$/.exec(line) ?? [];
    if (inodes[path])
      facts.push(['attribute', path, ['i', 'a'].filter((one) => flags.includes(one)).join('') || 'none']);
  }
  return { facts, inodes };
}

/** Returns patterns such as `/db/*.sst`. A pattern is `empty` only if every file that matches it is empty. */
export function parseDataFiles(records: Records): Snapshot['dataFiles'] {
  const parse = (text: string) =>
    (['empty', 'present'] as const).flatMap((state) =>
      text.split('\n').flatMap((line) => (line.startsWith(`${state} `) ? [[line.slice(state.length + 1), state]] : [])),
    );
  return Object.fromEntries(
    [...records.all('data-files')].map(([directory, text]) => [directory, Object.fromEntries(parse(text))]),
  );
}

/** Checks that the policy lets Medic read both a path and the file that the path resolves to. */
export const mayRead = (records: Records, path: string): boolean =>
  ![path, records.all('real').get(path) ?? path].some(hasSecretName);

export const describeLines = (lines: readonly string[]): string =>
  `${lines.length} ${lines.length === 1 ? 'line' : 'lines'}, checksum ${createHash('sha256').update(lines.join('\n')).digest('hex').slice(0, 8)}`;

export const describeSecretFile = ({ sizeBytes, modifiedAtMs }: Inode): string =>
  `${SECRET_FILE}, ${sizeBytes} bytes, modified ${instant(modifiedAtMs)}`;

/** Returns the redacted text of files, and descriptions of programs, certificates and secret files. */
export function parseContents(
  records: Records,
  inodes: Snapshot['inodes'],
  secrets: readonly string[],
  nowMs: number,
  hash?: KeyedHash,
) {
  const facts: Fact[] = [];
  const lines: Record<string, readonly string[]> = {};
  const secretFiles = new Set(records.names('secret'));
  for (const [path, text] of records.all('text')) {
    const realPath = records.all('real').get(path) ?? path;
    const stat = records.all('stat').get(realPath);
    const audience = getAudience(stat && parseStat(stat).mode);
    const redacted = redactLines(text, secrets, { path, realPath, audience }, hash);
    if (redacted) {
      lines[path] = redacted;
      facts.push(['file', path, describeLines(redacted)]);
    } else secretFiles.add(path);
  }
  for (const [path, value] of records.all('program')) {
    if (mayRead(records, path)) facts.push(['program', path, value]);
    else secretFiles.add(path);
  }
  for (const [path, text] of records.all('certificate')) facts.push(...describeCertificate(path, text, nowMs));
  for (const path of secretFiles) {
    const inode = inodes[records.all('real').get(path) ?? path];
    if (inode && !records.all('log').has(path)) facts.push(['file', path, describeSecretFile(inode)]);
  }
  return { facts, lines };
}

export function describeCertificate(path: string, text: string, nowMs: number): readonly Fact[] {
  try {
    const { validFrom, validTo, subject, issuer, fingerprint256 } = new X509Certificate(text);
    const validity =
      nowMs < Date.parse(validFrom) ? 'not yet valid' : nowMs > Date.parse(validTo) ? 'expired' : 'valid';
    const names = `${subject} from ${issuer}`.replaceAll('\n', ',').slice(0, 200);
    return [
      ['certificate', path, validity],
      ['file', path, `certificate for ${names}, until ${validTo}, fingerprint ${fingerprint256.slice(0, 11)}`],
    ];
  } catch {
    return text === '' ? [] : [['file', path, 'invalid certificate']];
  }
}
