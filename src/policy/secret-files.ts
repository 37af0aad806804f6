import { type Audience, hasSecretShape, maskUnnamedSecrets } from '../domain/text/file-shapes.js';
import { hideValues } from '../domain/text/hide-values.js';
import { MASK } from '../domain/text/plain-text.js';
import { createRedactor } from '../domain/text/redact.js';
import { maskVariables } from '../domain/text/variables.js';
import { getQueryAccess } from './classifiers/restricted-paths.js';
import { literal } from './shell/words.js';

export interface FileText {
  /** Absolute on a host, or relative to the top of a repository. */
  readonly path: string;
  /** Where the path leads, if it has symbolic links. */
  readonly realPath?: string;
  readonly text: string;
  /** @default 'unknown' */
  readonly audience?: Audience;
  /** Set if nobody asked for the file. Even if everyone may read it, bare passwords and generated values are then masked. */
  readonly isUnasked?: boolean;
}

export type Redact = (text: string) => string;

/** Logs, the kernel's files and markers hold IDs, which a diagnosis needs and which look like keys. */
const HOLDS_IDS =
  /^\/(proc|sys)\/|(^|\/)(pg_)?logs?\/|[._](log|err|out)([.-][\d.-]+)?(\.gz)?$|(^|\/)((sys|mail)?log|messages|dmesg)([.-][\d.-]+)?$|(^|\/)(machine-id|(host|mail)name|timezone|(git[_-])?(revision|commit)|version|build[_-]id|(node|cluster|instance)[_-]id|uuid|[^/]*\.(pid|sha\d+|md5|allow|deny))$/i;

/** Checks whether who may read a file can change what is shown of it. */
export const dependsOnAudience = (path: string): boolean => !HOLDS_IDS.test(path) && !hasSecretName(path);

/** An env file with a name of its own, such as a unit's `shop.env`, is mostly settings. */
const NAMED_ENV_FILE = /(?<=[^/])\.env$/;

/** Checks whether a file's name alone shows that it holds credentials or a database's rows. */
export const hasSecretName = (path: string): boolean =>
  // A repository's `dev/` is not `/dev`.
  getQueryAccess(literal(path.startsWith('/') ? path : `/source/${path}`)) === 'secret';

/** @param mode - In octal, as `stat` prints it. */
export function getAudience(mode: string | null | undefined): Audience {
  if (!mode || !/^[0-7]+$/.test(mode)) return 'unknown';
  return /[4-7]$/.test(mode) ? 'everyone' : 'restricted';
}

/**
 * The one rule for what queries, snapshots, commits and patches may show of a file. It goes by the file's name, its shape
 * and who may read it. Apply it to each whole version of a file before comparing or filtering.
 *
 * @returns The text with its secrets masked, or `null` if none of it may be shown.
 */
export function redactFile(file: FileText, redact: Redact): string | null {
  const { path, realPath = path, text, audience = 'unknown', isUnasked } = file;
  if ([path, realPath].some((one) => hasSecretName(one.replace(NAMED_ENV_FILE, '')))) return null;
  if (HOLDS_IDS.test(realPath)) return redact(text);
  const assumed = isUnasked ? 'restricted' : audience;
  if (hasSecretShape(text, assumed)) return null;
  const masked =
    NAMED_ENV_FILE.test(path) || NAMED_ENV_FILE.test(realPath)
      ? maskUnnamedSecrets(maskVariables(redact(text)), 'restricted')
      : maskUnnamedSecrets(redact(text), assumed);
  return audience === 'restricted' ? hideValues(masked) : masked;
}

/** Lists the lines that {@link redactFile} hides or changes. A patch must apply as it is, so it may have none of them. */
export function listSecretLines(file: FileText, known: readonly string[]): readonly string[] {
  const redact = createRedactor(known);
  const shown = new Set((redactFile(file, (text) => redact(text).text) ?? MASK).split('\n'));
  return file.text.split('\n').filter((line) => line.trim() !== '' && !shown.has(line));
}
