import { setTimeout as pause } from 'node:timers/promises';
import { type Room, type Rooms, roomOf } from '../../activities/room.js';
import type { OddSetting } from '../../src/domain/diagnosis/memory.js';
import { type Instant, instant } from '../../src/domain/ids.js';
import type { Memory } from '../../src/subject/type.js';

export interface DiaryOptions {
  readonly rooms: Rooms;
  /** What is kept of each subject from one start to the next. */
  readonly memory: (subject: string) => Memory;
  /** Who is known to have changed a setting, in words; `null`: nobody knows. */
  readonly whoChanged: (setting: string) => Promise<string | null>;
  readonly now: () => number;
}

/** Settings that are not as shipped, and since when: no service remembers that by itself. */
export interface SettingsDiary {
  /** Never throws for a silent subject: nothing is known of it then. */
  odd(subject: string): Promise<readonly OddSetting[]>;
  /** Looks now and then, so that it can be told when something changed. */
  run(signal: AbortSignal): Promise<void>;
}

/** What was seen last. `since`: between these two looks it changed; the first is `null` where it was so from the beginning. */
interface Noted {
  readonly at: Instant;
  readonly settings: Readonly<
    Record<string, { readonly value: string; readonly since: readonly [Instant | null, Instant] }>
  >;
}

const EVERY_MS = 600_000;
const MOST_SETTINGS = 8;

export function createSettingsDiary({ rooms, memory, whoChanged, now }: DiaryOptions): SettingsDiary {
  async function look(subject: string): Promise<readonly OddSetting[]> {
    const odd = await oddNow(roomOf(rooms, subject));
    if (odd === null) return [];
    const kept = memory(subject);
    const before = (await kept.read()) as Noted | null;
    const noted = noteDown(before, odd, instant(now()));
    await kept.write(noted);
    const newest = [...odd].sort((a, b) => sinceOf(noted, b).localeCompare(sinceOf(noted, a))).slice(0, MOST_SETTINGS);
    return Promise.all(
      newest.map(async (one) => ({ ...one, history: historyOf(noted, one, await whoChanged(one.name)) })),
    );
  }

  return {
    odd: (subject) => look(subject).catch(() => []),
    async run(signal) {
      while (!signal.aborted) {
        for (const subject of rooms.keys()) await look(subject).catch(() => []);
        await pause(EVERY_MS, undefined, { signal }).catch(() => {});
      }
    },
  };
}

/** `null`: the service does not tell, or not now. */
async function oddNow({ subject, eyes }: Room): Promise<readonly Omit<OddSetting, 'history'>[] | null> {
  const { shippedSettings } = subject;
  if (!shippedSettings) return null;
  const answers = await Promise.all(shippedSettings.asks.map((ask) => eyes.http(ask)));
  if (answers.some(({ status }) => status !== 200)) return null;
  return shippedSettings.compare(answers.map(({ body }) => JSON.parse(body)));
}

function noteDown(before: Noted | null, odd: readonly Omit<OddSetting, 'history'>[], at: Instant): Noted {
  const settings = odd.map(({ name, value }) => {
    const known = before?.settings[name];
    return [name, known?.value === value ? known : { value, since: [before?.at ?? null, at] as const }] as const;
  });
  return { at, settings: Object.fromEntries(settings) };
}

const sinceOf = ({ settings }: Noted, { name }: Pick<OddSetting, 'name'>): string => settings[name]?.since[0] ?? '';

function historyOf({ settings }: Noted, { name }: Pick<OddSetting, 'name'>, who: string | null): string {
  const [after, before] = settings[name]?.since ?? [null, ''];
  const when = after === null ? `since ${before} or earlier` : `changed between ${after} and ${before}`;
  return who === null ? when : `${when}; in the repository by ${who}`;
}
