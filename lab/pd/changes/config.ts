import { findOffsetAfterValue } from '../go-json.js';
import { formatStrconvError, inputError, json } from '../responses/response.js';
import type { RouteChange, RouteOutcome, RouteRequest } from '../route.js';
import { parseSetting } from '../setting-kinds.js';
import { validateSection } from '../setting-rules.js';
import type { SettingValue, TtlSetting } from '../setting-value.js';
import { getSectionSettings, getTtlSetting, SECTIONS, type SectionName } from '../settings.js';
import { parseVersion } from '../versions.js';
import type { PdView } from '../view.js';
import { parseObjectBody } from './body.js';

const UPDATED = json('The config is updated.');

/** Settings that can be set with a TTL (`supportedTTLConfigs` in PD). */
const TTL_SETTINGS = [
  'max-snapshot-count',
  'enable-location-replacement',
  'max-merge-region-size',
  'max-merge-region-keys',
  'leader-schedule-limit',
  'region-schedule-limit',
  'replica-schedule-limit',
  'merge-schedule-limit',
  'hot-region-schedule-limit',
  'max-pending-peer-count',
  'enable-tikv-split-region',
].map((name) => `schedule.${name}`);

/** A requested setting, or the reason why PD rejects it. */
type ParsedSetting =
  | { readonly ok: true; readonly name: string; readonly value: SettingValue }
  | { readonly ok: false; readonly fault: string };

/**
 * Handles `POST /config[?ttlSecond=]`. Settings are applied in order, so if one is invalid, the earlier settings stay
 * in effect. With `ttlSecond`, the settings are temporary overrides that expire after that many seconds and are not
 * shown in the configuration. A TTL of 0 removes the overrides.
 */
export function setConfig(view: PdView, { body, query }: RouteRequest): RouteOutcome {
  const read = parseObjectBody(body);
  if (!read.ok) return unwrapErrorResponse(read.answer.body);
  const ttl = query.get('ttlSecond');
  return ttl === null ? applySettings(view, read.value) : setTtlSettings(view, read.value, ttl);
}

/**
 * Handles `POST /config/schedule` and `/config/replicate`, which update part of a section. Unknown keys are ignored.
 */
export function setSection(view: PdView, section: 'schedule' | 'replication', { body }: RouteRequest): RouteOutcome {
  const read = parseObjectBody(body, section === 'schedule' ? 'config.ScheduleConfig' : 'config.ReplicationConfig');
  if (!read.ok) return read.answer;
  const settings: Record<string, SettingValue> = {};
  for (const [name, value] of Object.entries(read.value)) {
    const known = SECTIONS[section][name];
    if (known === undefined) continue;
    const taken = parseSetting({ section, name, known, value });
    if (!taken.ok) return inputError(taken.fault, buildGoErrorData({ fault: taken.fault, name, body }));
    settings[name] = taken.value;
  }
  const fault = validateSection(section, { ...getSectionSettings(view, section), ...settings });
  return fault === null ? buildSettingsChange(addSectionPrefix(section, settings)) : json(fault, 400);
}

function applySettings(view: PdView, requested: Readonly<Record<string, unknown>>): RouteOutcome {
  const settings: Record<string, SettingValue> = {};
  for (const [key, value] of Object.entries(requested)) {
    const item =
      key === 'cluster-version'
        ? parseVersionSetting(value)
        : parseSettingRequest(view, { key, value, before: settings });
    if (!item.ok) return { ...buildSettingsChange(settings), answer: json(item.fault, 400) };
    settings[item.name] = item.value;
  }
  return buildSettingsChange(settings);
}

function buildSettingsChange(settings: Readonly<Record<string, SettingValue>>): RouteChange {
  const { 'cluster-version': version, ...others } = settings;
  return {
    commands: [
      ...(Object.keys(others).length === 0 ? [] : [{ kind: 'set', settings: others } as const]),
      ...(version === undefined ? [] : [{ kind: 'set-cluster-version', version: String(version) } as const]),
    ],
    answer: UPDATED,
    lostStatus: 400,
  };
}

interface SettingRequest {
  readonly key: string;
  readonly value: unknown;
  /** Settings applied earlier in the same request. */
  readonly before: Readonly<Record<string, SettingValue>>;
}

function parseSettingRequest(view: PdView, { key, value, before }: SettingRequest): ParsedSetting {
  const settingLocation = resolveSettingKey(key);
  if ('fault' in settingLocation) return { ok: false, fault: settingLocation.fault };
  const { section, name, known } = settingLocation;
  const full = `${section}.${name}`;
  if (getTtlSetting(view, full) !== null) return { ok: false, fault: `need to clean up TTL first for ${full}` };
  const taken = parseSetting({ section, name, known, value });
  if (!taken.ok) return taken;
  const here = { ...getSectionSettings(view, section), ...pickSectionSettings(section, before), [name]: taken.value };
  const fault = validateSection(section, here);
  return fault === null ? { ok: true, name: full, value: taken.value } : { ok: false, fault };
}

function parseVersionSetting(value: unknown): ParsedSetting {
  const text = String(value);
  if (parseVersion(text) !== null && text !== '') return { ok: true, name: 'cluster-version', value: text };
  return {
    ok: false,
    fault: `[PD:semver:ErrSemverNewVersion]${text} is not in dotted-tri format: ${text} is not in dotted-tri format`,
  };
}

type SettingLocation =
  | { readonly section: SectionName; readonly name: string; readonly known: SettingValue }
  | { readonly fault: string };

/**
 * Finds the configuration section that contains a setting. If the key has no section prefix, PD searches every section.
 */
function resolveSettingKey(key: string): SettingLocation {
  const dot = key.indexOf('.');
  const [prefix, name] = dot === -1 ? [null, key] : [key.slice(0, dot), key.slice(dot + 1)];
  const sections = (Object.keys(SECTIONS) as SectionName[]).filter((section) => prefix === null || section === prefix);
  if (sections.length === 0) return { fault: `config prefix ${prefix} not found` };
  for (const section of sections) {
    const known = SECTIONS[section][name];
    if (known !== undefined) return { section, name, known };
  }
  return { fault: `config item ${name} not found` };
}

function setTtlSettings(view: PdView, requested: Readonly<Record<string, unknown>>, ttl: string): RouteOutcome {
  if (!/^[-+]?\d+$/.test(ttl)) return json(formatStrconvError('Atoi', ttl), 400);
  const unknown = Object.keys(requested).find((name) => !TTL_SETTINGS.includes(name));
  if (unknown !== undefined) return json(`unsupported ttl config ${unknown}`, 400);
  const names = Object.keys(requested);
  if (Number(ttl) <= 0) return { commands: [{ kind: 'take-back', names }], answer: json('The ttl config is deleted.') };
  const untilNs = (view.nowNs + BigInt(ttl) * 1_000_000_000n).toString();
  const settings = Object.fromEntries(
    names.map((name): [string, TtlSetting] => [name, { value: toTtlValue(requested[name]), untilNs }]),
  );
  return { commands: [{ kind: 'lend', settings }], answer: json('The ttl config is updated.'), lostStatus: 400 };
}

/**
 * Converts the value of a temporary (TTL) setting without validating it. PD stores such a value as text and checks its
 * type only when it is used.
 */
function toTtlValue(value: unknown): SettingValue {
  return typeof value === 'number' ? value : String(value);
}

function addSectionPrefix(
  section: string,
  settings: Readonly<Record<string, SettingValue>>,
): Record<string, SettingValue> {
  return Object.fromEntries(Object.entries(settings).map(([name, value]) => [`${section}.${name}`, value]));
}

function pickSectionSettings(
  section: string,
  settings: Readonly<Record<string, SettingValue>>,
): Record<string, SettingValue> {
  const sectionEntries = Object.entries(settings).filter(([name]) => name.startsWith(`${section}.`));
  return Object.fromEntries(sectionEntries.map(([name, value]) => [name.slice(section.length + 1), value]));
}

/**
 * Unwraps an error response to its bare message. PD returns the bare message on `/config`, whereas other routes wrap it
 * in an object.
 */
function unwrapErrorResponse(body: string): RouteOutcome {
  return json((JSON.parse(body) as { readonly msg: string }).msg, 400);
}

/** Returns the detail fields of Go's JSON type error for a setting, or an empty object for any other error. */
function buildGoErrorData({ fault, name, body }: { fault: string; name: string; body: string }): object {
  const typed = /^json: cannot unmarshal (.+) into Go struct field (\w+)\.\S+ of type/.exec(fault);
  if (typed === null) return {};
  return { Value: typed[1], Type: {}, Offset: findOffsetAfterValue(body, name), Struct: typed[2], Field: name };
}
