import { type Instant, instant } from '../../../src/domain/ids.js';
import { gap, known, type Reading, unavailableGap } from '../../../src/domain/monitor/reading.js';
import { CONTEXT_SETTINGS, SETTINGS, type SettingChange, type Settings } from '../state.js';
import type { Connection, Reply } from './connection.js';
import { parseReplyPairs } from './sentinels.js';

/** Settings change only when a person changes them, so routine samples seldom need to read them. */
const READ_INTERVAL_MS = 60_000;

/**
 * Tracks one server's settings. Each is read by name, because a wildcard pattern would also return passwords. For
 * `masterauth`, Medic records only whether it is set, never its value.
 *
 * @param first - The previously known settings.
 */
export function watchSettings(first: Settings | null, startMs: number) {
  const source = 'CONFIG GET';
  let current: Reading<Settings> = first
    ? known(first, { at: instant(startMs), source })
    : gap('the settings have not been read yet', { at: instant(startMs), source });
  let changes: readonly SettingChange[] = [];
  let hasWorked = first !== null;
  let readAt = Number.NEGATIVE_INFINITY;
  return {
    settings: () => current,
    changes: () => changes,
    /** Reads the settings if the interval has passed. `isDue` forces a read. */
    async read(connection: Connection, atMs: number, isDue: boolean) {
      if (!isDue && atMs - readAt < READ_INTERVAL_MS) return;
      const names = [...SETTINGS, ...CONTEXT_SETTINGS];
      const replies = await Promise.all(names.map((name) => connection.send(['CONFIG', 'GET', name])));
      if (replies.some(({ kind }) => kind === 'silence')) return;
      readAt = atMs;
      const at = instant(atMs);
      const values = replies.flatMap((reply) => (reply.kind === 'value' ? [...parseReplyPairs(reply.value)] : []));
      if (values.length === 0) {
        current = (hasWorked ? gap : unavailableGap)(describeReadFailure(replies), { at, source });
        return;
      }
      hasWorked = true;
      const now: Settings = Object.fromEntries(values.flatMap(keepSetting));
      changes = listSettingChanges(changes, current.known ? current.value : now, now, at);
      current = known(now, { at, source });
    },
  };
}

/** Drops settings that were not requested, such as aliases, and reduces the password to whether it is set. */
function keepSetting([name, value]: readonly [string, string]): readonly (readonly [string, string])[] {
  if (name === 'masterauth') return [[name, value === '' ? 'no' : 'yes']];
  return [...SETTINGS, ...CONTEXT_SETTINGS].some((one) => one === name) ? [[name, value]] : [];
}

const describeReadFailure = (replies: readonly Reply[]): string =>
  replies.flatMap((reply) => (reply.kind === 'error' ? [reply.text] : []))[0] ?? 'the server returned no settings';

/** Each change has the value from before the first change. A setting that was reverted is not listed. */
function listSettingChanges(
  known: readonly SettingChange[],
  was: Settings,
  now: Settings,
  at: Instant,
): readonly SettingChange[] {
  return SETTINGS.flatMap((name): SettingChange[] => {
    const old = known.find((change) => change.name === name);
    const [before, after] = [old?.was ?? was[name], now[name]];
    if (before === undefined || after === undefined || before === after) return [];
    return [old?.now === after ? old : { name, was: before, now: after, at }];
  });
}
