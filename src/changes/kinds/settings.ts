import { z } from 'zod';
import { describeChange } from '../../domain/changes/describe.js';
import { success } from '../../domain/result.js';
import { parseByteSize } from '../../domain/text/size.js';
import { forbid, type Refusal, reject } from '../../policy/changes/refusal.js';
import { MAX_EDIT_LENGTH, name, oneLine } from './fields.js';
import type { ChangeOf, ServiceKind, ServiceTarget } from './kind.js';

const TIMEOUT_MS = 15_000;

type SettingChange = ChangeOf<'set-service-setting'>;

const setServiceSetting: ServiceKind<SettingChange> = {
  schema: z.strictObject({ kind: z.literal('set-service-setting'), name, value: oneLine(MAX_EDIT_LENGTH) }),
  needs: 'settings',
  usage: "changes a runtime setting through the service's API, under the service's own name for it.",
  restoresHealthy: (change, { has }) => has('setting', change.name, change.value),
  async readBefore(change, at, signal) {
    const planned = at.earlier
      .flatMap(({ change: step, target }) =>
        target === at.target && step?.change.kind === change.kind ? step.change : [],
      )
      .findLast((one) => one.name === change.name);
    return planned ?? readSetting(change, at, signal);
  },
  build(change, before, at) {
    const access = getAccess(change, at);
    if ('code' in access) return access;
    const prior = before ?? '';
    const accepted = access.accept?.(change.value, prior) ?? success(change.value);
    if (!accepted.ok) return forbid(accepted.why);
    const { value } = accepted;
    if (isSameValue(prior, value)) return reject(`${change.name} is already ${prior}: leave this step out`);
    return {
      describe: describeChange(change, at.target),
      action: null,
      target: at.target,
      timeoutMs: TIMEOUT_MS,
      call: access.write(value, prior),
      inverse: {
        kind: 'restore',
        describe: `set ${change.name} back to \`${prior}\``,
        call: access.write(prior, access.accept ? value : prior),
      },
      change: { change: { ...change, value }, before, diff: formatDiff(change.name, prior, value) },
    };
  },
};

const adminCall: ServiceKind<ChangeOf<'admin-call'>> = {
  schema: z.strictObject({ kind: z.literal('admin-call'), name }),
  needs: 'admin-calls',
  usage: 'makes one of the listed calls.',
  build(change, before, { subject, state, target }) {
    const role = subject.nodes?.(state).find((node) => node.name === target)?.role ?? '';
    const offered = (subject.adminCalls ?? []).filter(({ roles }) => roles.includes(role));
    const found = offered.find((one) => one.name === change.name);
    const names = offered.map((one) => one.name).join(', ') || 'none';
    if (!found) return reject(`${target} does not support this admin call; supported calls: ${names}`);
    return {
      describe: describeChange(change, target),
      action: null,
      target,
      timeoutMs: TIMEOUT_MS,
      call: found.call(target),
      inverse: found.inverse
        ? { kind: 'restore', describe: found.inverse.description, call: found.inverse.call(target) }
        : { kind: 'none', why: 'the call leaves nothing to roll back' },
      change: { change, before, diff: [found.description] },
    };
  },
};

export const SETTING_KINDS = { 'set-service-setting': setServiceSetting, 'admin-call': adminCall };

/** Checks whether the service itself decides which values a setting may have. */
export function isVettedSetting(change: SettingChange, at: ServiceTarget): boolean {
  const access = getAccess(change, at);
  return 'accept' in access;
}

function getAccess(change: SettingChange, { subject, state, target }: ServiceTarget) {
  const access = subject.getSettingAccess?.(state, target, change.name);
  if (!access)
    return reject(`Medic cannot change the runtime settings of ${subject.name}: edit its configuration file`);
  return 'refusal' in access ? forbid(access.refusal) : access;
}

export async function readSetting(
  change: SettingChange,
  at: ServiceTarget,
  signal?: AbortSignal,
): Promise<{ readonly value: string } | Refusal> {
  const access = getAccess(change, at);
  if ('code' in access) return access;
  const { status, body, failure } = await at.observer.http(access.read, signal);
  if (status !== 200)
    return reject(`the current value cannot be read from ${at.target}: ${failure ?? `HTTP ${status}`}`);
  const value = access.parse(body);
  return value === null
    ? reject(
        `${at.target} has no single-valued setting named ${change.name}: use the full name of one setting, as listed by the service`,
      )
    : { value };
}

const MAX_INLINE_LENGTH = 120;

const formatDiff = (setting: string, prior: string, value: string): readonly string[] =>
  prior.length + value.length > MAX_INLINE_LENGTH
    ? [`- ${prior}`, `+ ${value}`]
    : [`${setting}: ${prior} → ${value || '(empty)'}`];

const DURATIONS_MS: Readonly<Record<string, number>> = { ms: 1, s: 1e3, m: 6e4, h: 36e5, d: 864e5 };

/** Checks whether two setting values may be equivalent, such as `1gb` and `1073741824`, or `1h` and `1h0m0s`. */
export const isSameValue = (a: string, b: string): boolean =>
  listMeanings(a).some((meaning) => listMeanings(b).includes(meaning));

function listMeanings(value: string): readonly (string | number)[] {
  const text = value.trim().toLowerCase();
  // `1k` is 1000 and `1kb` is 1024.
  const bytes = parseByteSize(text, text.endsWith('b') ? 1024 : 1000);
  const parts = /^(\d+(ms|[smhd]))+$/.test(text) ? [...text.matchAll(/(\d+)(ms|[smhd])/g)] : [];
  const durationMs = parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (DURATIONS_MS[unit] ?? 0), 0);
  return [text, ...(bytes === null ? [] : [bytes]), ...(parts.length > 0 ? [`${durationMs} ms`] : [])];
}
