import { formatGoDuration, parseGoDuration, validateGoDuration } from './go-format.js';
import { getGoKind } from './go-json.js';
import type { SettingValue } from './setting-value.js';
import type { SectionName } from './settings.js';

/**
 * Result of parsing a setting, which is either the accepted value in the form that PD displays or PD's error message.
 */
export type SettingParseResult =
  | { readonly ok: true; readonly value: SettingValue }
  | { readonly ok: false; readonly fault: string };

export interface SettingInput {
  readonly section: SectionName;
  readonly name: string;
  /** PD's default value, from which the setting's type is inferred. */
  readonly known: SettingValue;
  readonly value: unknown;
}

/** Go struct names as they appear in error messages (PD: `server/config`). */
const GO_STRUCT_NAMES: Readonly<Record<SectionName, string>> = {
  schedule: 'ScheduleConfig',
  replication: 'ReplicationConfig',
  'pd-server': 'PDServerConfig',
  log: 'Config',
};

/** Floating-point settings. All other numeric settings are non-negative integers. */
const FLOAT_SETTINGS = [
  'tolerant-size-ratio',
  'low-space-ratio',
  'high-space-ratio',
  'slow-store-evicting-affected-store-ratio-threshold',
  'server-memory-limit',
  'server-memory-limit-gc-trigger',
  'gc-tuner-threshold',
];

/** Parses a value as Go's JSON decoder would for the PD config field of that name. */
export function parseSetting(offer: SettingInput): SettingParseResult {
  const { known } = offer;
  if (typeof known === 'number') return parseNumberSetting(offer);
  if (known === 'true' || known === 'false') return parseBooleanSetting(offer.value);
  if (isDuration(known)) return parseDurationSetting(offer.value);
  return parseStringSetting(offer);
}

function parseNumberSetting({ section, name, value }: SettingInput): SettingParseResult {
  const type = FLOAT_SETTINGS.includes(name) ? 'float64' : 'uint64';
  const fits = typeof value === 'number' && (type === 'float64' || (Number.isInteger(value) && value >= 0));
  if (fits) return { ok: true, value };
  const got = typeof value === 'number' ? `number ${value}` : getGoKind(value);
  return parseFailure(
    `json: cannot unmarshal ${got} into Go struct field ${GO_STRUCT_NAMES[section]}.${name} of type ${type}`,
  );
}

/** Parses a boolean. PD encodes booleans as strings (Go's `,string` tag). */
function parseBooleanSetting(value: unknown): SettingParseResult {
  if (value === 'true' || value === 'false') return { ok: true, value };
  const tried = typeof value === 'string' ? JSON.stringify(value) : 'unquoted value';
  return parseFailure(`json: invalid use of ,string struct tag, trying to unmarshal ${tried} into bool`);
}

function parseDurationSetting(value: unknown): SettingParseResult {
  if (typeof value !== 'string') return parseFailure('invalid syntax');
  const nanos = parseGoDuration(value);
  return nanos === null
    ? parseFailure(validateGoDuration(value) ?? 'invalid syntax')
    : { ok: true, value: formatGoDuration(BigInt(Math.round(nanos))) };
}

/** Parses a string. `location-labels` is a list inside PD, but a comma-separated string in its API. */
function parseStringSetting({ section, name, value }: SettingInput): SettingParseResult {
  if (typeof value === 'string') return { ok: true, value };
  if (name === 'location-labels') return parseFailure('invalid syntax');
  const field = `${GO_STRUCT_NAMES[section]}.${name}`;
  return parseFailure(`json: cannot unmarshal ${getGoKind(value)} into Go struct field ${field} of type string`);
}

function isDuration(text: string): boolean {
  return /\d(ns|µs|ms|[smh])$/.test(text) && parseGoDuration(text) !== null;
}

function parseFailure(text: string): SettingParseResult {
  return { ok: false, fault: text };
}
