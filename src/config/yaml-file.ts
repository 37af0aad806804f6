import { createHash } from 'node:crypto';
import { createReadStream, readFileSync, statSync } from 'node:fs';
import type * as z from 'zod';
import { MedicError } from '../domain/errors.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { isSecretName } from '../evidence/own-secrets.js';
import { findClosestMatch } from '../util/closest.js';
import { hideUrlCredentials } from './address.js';
import { validateWithCoercion } from './coerce.js';
import type { ConfigIssue } from './config-issue.js';
import { buildConfigError } from './config-issue.js';
import { decodeText } from './decode-text.js';
import type { MappingInfo } from './issue-message.js';
import { formatZodIssue } from './issue-message.js';
import type { YamlSource, YamlText } from './yaml-source.js';
import { formatYamlPath, parseYamlSource } from './yaml-source.js';

/** A file's text and the hash of its bytes. Policy decisions and archives use the hash to identify the version. */
export interface ConfigText {
  readonly text: string;
  readonly sha256: string;
}

/** Maximum file size. The topology of a 1,000-node cluster is about half of this. */
const MAX_BYTES = 4 * 1024 * 1024;

/** Reads a configuration file as text and hashes it. Throws `MEDIC_CONFIG_UNREADABLE`. */
export async function readConfigText(path: string): Promise<ConfigText> {
  const bytes = await readBytes(path).catch((failure: Error) => throwUnreadable(path, failure.message));
  if (bytes.length > MAX_BYTES) return throwUnreadable(path, `the file is larger than ${MAX_BYTES / 1024 ** 2} MiB`);
  const text = decodeText(bytes);
  if (text.includes('\0'))
    return throwUnreadable(path, 'the file contains NUL bytes, so it is not plain text: save it as UTF-8');
  return { text, sha256: createHash('sha256').update(bytes).digest('hex') };
}

/** Stops one byte past the limit. The size is not known in advance, as the path may be a device or a pipe. */
async function readBytes(path: string): Promise<Buffer> {
  // A stream takes several turns of the event loop, and on an overloaded worker each turn can take a second.
  const info = statSync(path, { throwIfNoEntry: false });
  if (info?.isFile() && info.size > 0 && info.size <= MAX_BYTES) return readFileSync(path);
  const parts: Buffer[] = [];
  for await (const part of createReadStream(path, { end: MAX_BYTES })) parts.push(part as Buffer);
  return Buffer.concat(parts);
}

function throwUnreadable(path: string, why: string): never {
  throw new MedicError('MEDIC_CONFIG_UNREADABLE', `${path}  ${why}`);
}

/**
 * Parses and validates YAML.
 *
 * In the schema, name each mapping with `z.strictObject(...).describe('a policy')`, so that error messages can call it
 * "a policy". A custom error message is printed after the key's name, so word it like "must be a duration like `1h`".
 * A custom issue's `params.offset` places it within a text value.
 *
 * Throws `MEDIC_CONFIG_SYNTAX`, `MEDIC_CONFIG_UNKNOWN_KEY` or `MEDIC_CONFIG_INVALID`, with the line and column of each
 * problem. The first problem determines the error code.
 */
export function parseYaml<S extends z.ZodType>(text: YamlText, schema: S, parse = parseYamlSource): z.output<S> {
  const result = validateYaml(parse(text), schema);
  if ('data' in result) return result.data;
  throw buildConfigError(text.path, result.issues);
}

/** Like `parseYaml`, for YAML that is already parsed. It returns the problems, and the value with what could be corrected. */
export function validateYaml<S extends z.ZodType>(
  source: YamlSource,
  schema: S,
): { readonly data: z.output<S> } | { readonly issues: readonly ConfigIssue[]; readonly corrected: unknown } {
  const mappings = new Map<string, MappingInfo>();
  const result = validateWithCoercion(source, (value) =>
    schema.safeParse(value, { reportInput: true, error: (issue) => formatZodIssue(issue, mappings) }),
  );
  return 'data' in result ? result : { ...result, issues: toConfigIssues(result.issues, source, mappings) };
}

function toConfigIssues(
  issues: readonly z.core.$ZodIssue[],
  source: YamlSource,
  mappings: Map<string, MappingInfo>,
): ConfigIssue[] {
  const unknown = issues.flatMap((issue) =>
    issue.code === 'unrecognized_keys'
      ? reportUnknownKeys(issue, source, mappings.get(formatYamlPath(issue.path)))
      : [],
  );
  const suggestedKeys = new Set(unknown.map(({ meant }) => meant));
  const wrong = issues
    .filter((issue) => issue.code !== 'unrecognized_keys' && !suggestedKeys.has(formatYamlPath(issue.path)))
    .map((issue) => reportInvalidValue(issue, source));
  return [...unknown.map(({ complaint }) => complaint), ...wrong];
}

/** `meant` is the key that was most likely intended, so that it is not also reported as missing. */
function reportUnknownKeys(
  issue: z.core.$ZodIssueUnrecognizedKeys,
  source: YamlSource,
  mapping: MappingInfo | undefined,
) {
  const given = Object.keys((issue.input ?? {}) as object);
  const free = mapping?.keys.filter((key) => !given.includes(key)) ?? [];
  const toWritten = (key: string) => String(source.getWrittenPath([...issue.path, key]).at(-1));
  const spellings = new Map(free.flatMap((key) => [key, toWritten(key)].map((name) => [name, key] as const)));
  return issue.keys.map((key): { complaint: ConfigIssue; meant: string | null } => {
    const near = spellings.get(findClosestMatch(key, [...spellings.keys()]) ?? '') ?? null;
    const known = mapping?.keys.map((name) => `\`${toWritten(name)}\``).join(', ') || 'none';
    const advice = near ? `Did you mean \`${toWritten(near)}\`?` : `Valid settings: ${known}.`;
    const errorText = `\`${key}\` is not a setting of ${mapping?.noun ?? 'this mapping'}. ${advice}`;
    const complaint = {
      code: 'MEDIC_CONFIG_UNKNOWN_KEY',
      at: source.getKeyPosition(issue.path, key),
      message: errorText,
    } as const;
    return { complaint, meant: near && formatYamlPath([...issue.path, near]) };
  });
}

function reportInvalidValue(issue: z.core.$ZodIssue, source: YamlSource): ConfigIssue {
  const name = issue.path.length === 0 ? 'The file' : `\`${formatYamlPath(source.getWrittenPath(issue.path))}\``;
  const errorText =
    issue.input === undefined ? `${name} is missing.` : `${name} ${issue.message}${describeReceived(issue)}.`;
  const offset: number | undefined = issue.code === 'custom' ? issue.params?.offset : undefined;
  const at = offset === undefined ? source.getPosition(issue.path) : source.getTextPosition(issue.path, offset);
  return { code: 'MEDIC_CONFIG_INVALID', at, message: errorText };
}

/** Describes the value received, unless the key's name suggests a secret. */
function describeReceived({ input, path, code }: z.core.$ZodIssue): string {
  if (isSecretName(String(path.at(-1) ?? ''))) return '';
  if (input !== null && typeof input === 'object') {
    if (code !== 'invalid_type') return '';
    return `, not ${Array.isArray(input) ? 'a list' : 'a mapping'}`;
  }
  return input === null ? ', but is empty' : `, not \`${toOneLine(hideUrlCredentials(String(input)), 60)}\``;
}
