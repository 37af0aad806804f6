import type { Step } from '../domain/approval/proposal.js';
import { describeChange } from '../domain/changes/describe.js';
import { isOperationChange, type ServiceChange } from '../domain/changes/prepared.js';
import type { Target } from '../domain/ids.js';
import { success } from '../domain/result.js';
import { parseByteSize } from '../domain/text/size.js';
import { forbid, type Refusal, reject } from '../policy/changes/refusal.js';
import type { OpenSubject } from '../subject/type.js';
import { buildOperationStep, prepareOperation } from './operation.js';

const TIMEOUT_MS = 15_000;

/** The node to change through the service's API, with the service's adapter and the current cluster state. */
interface ServiceTarget extends Pick<OpenSubject, 'subject' | 'observer'> {
  readonly state: unknown;
  readonly target: Target;
}

type SettingChange = Extract<ServiceChange, { kind: 'set-service-setting' }>;

/** Reads the current value from the service, so that it can be restored, and builds the step that makes the change. */
export async function prepareServiceChange(
  change: ServiceChange,
  at: ServiceTarget & { readonly earlier?: readonly Step[] },
  signal?: AbortSignal,
): Promise<Step | Refusal> {
  if (isOperationChange(change)) return prepareOperation(change, at);
  if (change.kind === 'admin-call') return buildServiceStep(change, null, at);
  const planned = at.earlier
    ?.flatMap(({ change: step, target }) =>
      target === at.target && step?.change.kind === change.kind ? step.change : [],
    )
    .findLast(({ name }) => name === change.name);
  const prior = planned ?? (await readSetting(change, at, signal));
  if ('code' in prior) return prior;
  return buildServiceStep(change, prior.value, at);
}

/** Checks whether the service itself decides which values a setting may have. */
export function isVettedSetting(change: SettingChange, at: ServiceTarget): boolean {
  const access = getAccess(change, at);
  return 'accept' in access;
}

function getAccess({ name }: SettingChange, { subject, state, target }: ServiceTarget) {
  const access = subject.getSettingAccess?.(state, target, name);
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

/** Derives the step for a change through the service's API. The same input always gives the same calls. */
export function buildServiceStep(change: ServiceChange, before: string | null, at: ServiceTarget): Step | Refusal {
  if (isOperationChange(change)) return buildOperationStep(change, before, at);
  const { subject, state, target } = at;
  const common = { describe: describeChange(change, target), action: null, target, timeoutMs: TIMEOUT_MS };
  if (change.kind === 'set-service-setting') {
    const access = getAccess(change, at);
    if ('code' in access) return access;
    const prior = before ?? '';
    const accepted = access.accept?.(change.value, prior) ?? success(change.value);
    if (!accepted.ok) return forbid(accepted.why);
    const { value } = accepted;
    if (isSameValue(prior, value)) return reject(`${change.name} is already ${prior}: leave this step out`);
    return {
      ...common,
      call: access.write(value, prior),
      inverse: {
        kind: 'restore',
        describe: `set ${change.name} back to \`${prior}\``,
        call: access.write(prior, access.accept ? value : prior),
      },
      change: { change: { ...change, value }, before, diff: formatDiff(change.name, prior, value) },
    };
  }
  const role = subject.nodes?.(state).find(({ name }) => name === target)?.role ?? '';
  const offered = (subject.adminCalls ?? []).filter(({ roles }) => roles.includes(role));
  const found = offered.find(({ name }) => name === change.name);
  if (!found)
    return reject(
      `${target} does not support this admin call; ` +
        `supported calls: ${offered.map(({ name }) => name).join(', ') || 'none'}`,
    );
  return {
    ...common,
    call: found.call(target),
    inverse: found.inverse
      ? { kind: 'restore', describe: found.inverse.description, call: found.inverse.call(target) }
      : { kind: 'none', why: 'the call leaves nothing to roll back' },
    change: { change, before, diff: [found.description] },
  };
}

const MAX_INLINE_LENGTH = 120;

const formatDiff = (name: string, prior: string, value: string): readonly string[] =>
  prior.length + value.length > MAX_INLINE_LENGTH
    ? [`- ${prior}`, `+ ${value}`]
    : [`${name}: ${prior} → ${value || '(empty)'}`];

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
