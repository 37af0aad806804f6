import { setImmediate } from 'node:timers/promises';
import { instant } from '../../domain/ids.js';
import { listSecretValues } from '../../domain/text/redact.js';
import { KEY_FILE_PATTERN } from '../../policy/classifiers/restricted-paths.js';
import { getAudience, hasSecretName } from '../../policy/secret-files.js';
import { buildShellScript } from '../../util/shell-file.js';
import { describeCertificate, mayRead } from '../snapshot/path-facts.js';
import type { Records } from '../snapshot/records.js';
import { takeWithin } from '../snapshot/script/build-script.js';
import { getDigest, joinLines, type KeyedHash, redactLines } from '../snapshot/secrets.js';
import { type Content, type FileVersion, getLinkTarget, getStamp, isUnder, LIMITS } from './files.js';
import { type Login, runIndexScript } from './list-files.js';

type Entries = ReadonlyMap<string, FileVersion>;

const BATCH = { files: 1_000, pathBytes: 40_000, textBytes: 2 * 1024 ** 2 };
/** Each value costs one search of every text that is redacted. */
const MAX_SECRETS = 200;
const MAX_FILES_FOR_SECRETS = 200;
export const KEY_FILE = new RegExp(KEY_FILE_PATTERN);
/** Of the files with a secret's name, these are opened: for a certificate's dates, or for passwords to mask in logs. */
const WORTH_OPENING = /\.(pem|crt|cer|env|cnf|ya?ml|json|properties)$/;

/** Returns what is kept of a file that is never opened, or `undefined` for any other. */
function describeUnopened(path: string, { sizeBytes }: FileVersion): Content | undefined {
  if (KEY_FILE.test(path) || (hasSecretName(path) && !WORTH_OPENING.test(path))) return { kind: 'secret' };
  return sizeBytes > LIMITS.fileBytes ? { kind: 'large' } : undefined;
}

/** Reads and redacts a host's files. It keeps the secrets that it finds, in memory only, to mask them elsewhere too. */
export class ContentReader {
  readonly #login: Login;
  readonly #ownSecrets: readonly string[];
  readonly #found = new Map<string, { readonly stamp: string; readonly values: readonly string[] }>();

  constructor(login: Login, ownSecrets: readonly string[]) {
    this.#login = login;
    this.#ownSecrets = ownSecrets;
  }

  /** A file that the host did not get to is left out. */
  async read(entries: Entries, paths: readonly string[], hash?: KeyedHash): Promise<ReadonlyMap<string, Content>> {
    const contents = new Map<string, Content>();
    let roomBytes = LIMITS.textBytes;
    for (const { content, sizeBytes } of entries.values()) if (content?.kind === 'text') roomBytes -= sizeBytes;
    const opened: string[] = [];
    // If the limit is reached, it costs the fewest files.
    for (const [path, version] of select(entries, paths).sort(([, a], [, b]) => a.sizeBytes - b.sizeBytes)) {
      const unopened = describeUnopened(path, version);
      if (!unopened) roomBytes -= version.sizeBytes;
      if (unopened || roomBytes < 0) contents.set(path, unopened ?? { kind: 'over-limit' });
      else opened.push(path);
    }
    if (opened.length === 0) return contents;
    const withSecrets = this.#listUnsearched(entries, (_, { content }) => content?.hasSecrets === true);
    const fetched = await this.#fetch(entries, [...withSecrets, ...opened]);
    const names = [...entries.keys()].join();
    const found = this.#listFound(['/']).filter((value) => !names.includes(value));
    for (const [path, version] of select(entries, opened)) {
      const records = fetched.get(path);
      if (!records) continue;
      const content = parseContent(records, path, version, [...this.#ownSecrets, ...found], hash);
      const hasSecrets = Boolean(this.#found.get(path)?.values.length);
      if (!hasSecrets) this.#found.delete(path);
      contents.set(path, { ...content, ...(hasSecrets && { hasSecrets }) });
      await setImmediate();
    }
    return contents;
  }

  /** Lists the secrets in some folders. Only the files that may have one, and that this process has not seen, are read. */
  async listSecrets(entries: Entries, given: readonly string[]): Promise<readonly string[]> {
    const folders = [...given];
    for (const [path, version] of entries) {
      const target = isUnder(path, given) && getLinkTarget(path, version);
      if (target && !isUnder(target, given)) folders.push(target);
    }
    const mayHaveOne = (path: string, { entry, content }: FileVersion) =>
      (content ? content.hasSecrets === true : entry === 'file') && isUnder(path, folders);
    await this.#fetch(entries, this.#listUnsearched(entries, mayHaveOne));
    return this.#listFound(folders);
  }

  #listFound(folders: readonly string[]): readonly string[] {
    const all = [...this.#found].flatMap(([path, { values }]) => (isUnder(path, folders) ? values : []));
    return [...new Set(all)].slice(0, MAX_SECRETS);
  }

  #listUnsearched(entries: Entries, isWanted: (path: string, version: FileVersion) => boolean): readonly string[] {
    return [...entries]
      .filter(([path, version]) => isWanted(path, version) && !describeUnopened(path, version))
      .slice(0, MAX_FILES_FOR_SECRETS)
      .flatMap(([path, version]) => (this.#found.get(path)?.stamp === getStamp(version) ? [] : path));
  }

  async #fetch(entries: Entries, paths: readonly string[]): Promise<ReadonlyMap<string, Records>> {
    const fetched = new Map<string, Records>();
    for (let at = 0; at < paths.length; ) {
      let bytes = 0;
      const batch = takeWithin(paths.slice(at, at + BATCH.files), BATCH.pathBytes).filter((path) => {
        bytes += entries.get(path)?.sizeBytes ?? 0;
        return bytes <= BATCH.textBytes;
      });
      at += Math.max(1, batch.length);
      const inputs = { index_files: batch, key_pattern: KEY_FILE_PATTERN, max_bytes: 2 * BATCH.textBytes };
      const { records } = await runIndexScript(this.#login, buildShellScript('src/drift/host-index/read.sh', inputs));
      for (const path of records.names('tried')) {
        // A copy, because a slice would keep the host's whole answer in memory.
        const [name, ...values] = structuredClone([path, ...listSecretValues(records.all('text').get(path) ?? '')]);
        this.#found.set(name ?? path, { stamp: getStamp(entries.get(path)), values });
        fetched.set(path, records);
        await setImmediate();
      }
      if (records.all('tried').size < batch.length) break;
    }
    return fetched;
  }
}

const select = (entries: Entries, paths: readonly string[]) =>
  paths.flatMap((path) => {
    const version = entries.get(path);
    return version ? [[path, version] as const] : [];
  });

function parseContent(
  records: Records,
  path: string,
  version: FileVersion,
  secrets: readonly string[],
  hash: KeyedHash | undefined,
): Content {
  const [text, certificate, program] = ['text', 'certificate', 'program'].map((type) => records.all(type).get(path));
  const described = certificate && describeCertificate(path, certificate, 0).find(([kind]) => kind === 'file')?.[2];
  // The file may hold more than its first certificate. If that is a key, the host has left it out.
  const rest = () =>
    records.all('secret').has(path)
      ? `modified ${instant(version.modifiedAtMs)}`
      : `checksum ${getDigest(certificate ?? '')}`;
  if (described) return { kind: 'summary', text: `${described}, ${version.sizeBytes} bytes, ${rest()}` };
  if (program && getAudience(version.mode) === 'everyone' && mayRead(records, path))
    return { kind: 'summary', text: program };
  if (text === undefined) return { kind: program || records.all('secret').has(path) ? 'secret' : 'denied' };
  const file = { path, realPath: records.all('real').get(path), audience: getAudience(version.mode), isUnasked: true };
  const lines = redactLines(text, secrets, file, hash);
  return lines ? { kind: 'text', text: joinLines(lines) } : { kind: 'secret' };
}
