import { getSubjectContext, type SubjectContext, type SubjectContexts } from '../../activities/subject-context.js';
import type { NonDefaultSetting } from '../../src/domain/diagnosis/memory.js';
import { type Instant, instant } from '../../src/domain/ids.js';
import type { SubjectStateStore } from '../../src/subject/type.js';
import { repeat } from '../../src/util/pause.js';

export interface SettingsTrackerOptions {
  readonly subjectContexts: SubjectContexts;
  /** Returns the storage for a service's last seen settings, which persists across restarts. */
  readonly getStateStore: (subject: string) => SubjectStateStore;
  /** Describes who changed a setting, or returns `null` if that is unknown. */
  readonly describeLastChange: (setting: string) => Promise<string | null>;
  /** If given, only this worker's own services are polled. */
  readonly isOwn?: (subject: string) => boolean;
  readonly now: () => number;
}

/** Tracks non-default settings and when they changed, because the services do not record that themselves. */
export interface SettingsTracker {
  /** Returns an empty list instead of throwing if the service is not responding. */
  listNonDefault(subject: string): Promise<readonly NonDefaultSetting[]>;
  /** Polls every service's settings until the signal is aborted, so that the time of a change can be reported. */
  run(signal: AbortSignal): Promise<void>;
}

/**
 * The settings seen at the last poll. For each setting, `since` gives the times of the polls just before and just after
 * its value changed. The earlier time is `null` if the setting already had that value when polling began.
 */
interface SettingsSnapshot {
  readonly at: Instant;
  readonly settings: Readonly<
    Record<string, { readonly value: string; readonly since: readonly [Instant | null, Instant] }>
  >;
}

const POLL_INTERVAL_MS = 600_000;
const MAX_SETTINGS = 8;

export function createSettingsTracker({
  subjectContexts,
  getStateStore,
  describeLastChange,
  isOwn = () => true,
  now,
}: SettingsTrackerOptions): SettingsTracker {
  async function pollSettings(subject: string): Promise<readonly NonDefaultSetting[]> {
    const nonDefault = await readNonDefaultSettings(getSubjectContext(subjectContexts, subject));
    if (nonDefault === null) return [];
    const kept = getStateStore(subject);
    const before = (await kept.read()) as SettingsSnapshot | null;
    const noted = updateSnapshot(before, nonDefault, instant(now()));
    await kept.write(noted);
    const newest = [...nonDefault]
      .sort((a, b) => getChangeTime(noted, b).localeCompare(getChangeTime(noted, a)))
      .slice(0, MAX_SETTINGS);
    return Promise.all(
      newest.map(async (one) => ({ ...one, history: describeChange(noted, one, await describeLastChange(one.name)) })),
    );
  }

  return {
    listNonDefault: (subject) => pollSettings(subject).catch(() => []),
    run: (signal) =>
      repeat(POLL_INTERVAL_MS, signal, async () => {
        for (const subject of subjectContexts.keys()) if (isOwn(subject)) await pollSettings(subject).catch(() => []);
      }),
  };
}

/** Reads the current non-default settings. Returns `null` if the service does not report them or cannot right now. */
async function readNonDefaultSettings({
  subject,
  observer,
}: SubjectContext): Promise<readonly Omit<NonDefaultSetting, 'history'>[] | null> {
  const { defaultSettings } = subject;
  if (!defaultSettings) return null;
  const answers = await Promise.all(defaultSettings.queries.map((query) => observer.http(query)));
  if (answers.some(({ status }) => status !== 200)) return null;
  return defaultSettings.compare(answers.map(({ body }) => JSON.parse(body)));
}

function updateSnapshot(
  before: SettingsSnapshot | null,
  nonDefault: readonly Omit<NonDefaultSetting, 'history'>[],
  at: Instant,
): SettingsSnapshot {
  const settings = nonDefault.map(({ name, value }) => {
    const known = before?.settings[name];
    return [name, known?.value === value ? known : { value, since: [before?.at ?? null, at] as const }] as const;
  });
  return { at, settings: Object.fromEntries(settings) };
}

const getChangeTime = ({ settings }: SettingsSnapshot, { name }: Pick<NonDefaultSetting, 'name'>): string =>
  settings[name]?.since[0] ?? '';

function describeChange(
  { settings }: SettingsSnapshot,
  { name }: Pick<NonDefaultSetting, 'name'>,
  who: string | null,
): string {
  const [after, before] = settings[name]?.since ?? [null, ''];
  const when = after === null ? `since ${before} or earlier` : `changed between ${after} and ${before}`;
  return who === null ? when : `${when}; committed to the repository by ${who}`;
}
