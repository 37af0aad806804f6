import { randomUUID } from 'node:crypto';
import { Context } from '@temporalio/activity';
import { type Instant, instant } from '../src/domain/ids.js';
import { advance, type Findings, NOTHING_WATCHED } from '../src/domain/watching.js';
import { withPriority } from '../src/reasoner/rules/matching.js';
import type { WatchActivities } from '../workflows/activity-contract.js';
import type { DeskPort } from '../workflows/contract.js';
import { cancellation, stopIfCancelled } from './cancellation.js';
import { beat } from './heartbeats.js';
import { type Room, type Rooms, roomOf } from './room.js';

export interface WatchDeps {
  readonly rooms: Rooms;
  readonly desk: DeskPort;
  readonly now: () => number;
  /** Of the subjects that are watched here. Absent: all of them, for as long as it takes. */
  readonly share?: WatchShare;
  /** Told after each sample: for metrics. `unknown`: what could not be judged in it. */
  readonly onSample: (subject: string, at: Instant, reported: boolean, unknown: readonly string[]) => void;
  readonly warn: (message: string, fields: Record<string, unknown>) => void;
}

/** What one worker watches, where there are several. */
export interface WatchShare {
  /** Returns what says that the watch has ended. */
  begin(subject: string): () => void;
  /** Is it for another worker to go on with the subject that is asked about? */
  isOneTooMany(): boolean;
}

/** Samples of one `watch`; then the patrol starts the next, with whatever code the worker runs by then. */
const SAMPLES_PER_WATCH = 600;
const KEEP_ALIVE_MS = 60_000;
const BEAT_MS = 1_000;

/**
 * The patrol's eyes. Each watch begins with an empty memory, so after a restart nothing is cleared before it was seen
 * clean again; what is broken is filed again by the same fingerprint and joins its ticket.
 */
export function createWatch(deps: WatchDeps): WatchActivities {
  return {
    async watch({ subject }) {
      const room = roomOf(deps.rooms, subject);
      const stop = beat(BEAT_MS);
      const end = deps.share?.begin(subject);
      try {
        await watchSubject(deps, room);
      } finally {
        stop();
        end?.();
      }
    },
  };
}

async function watchSubject(deps: WatchDeps, room: Room): Promise<void> {
  const context = Context.current();
  const tell = createReporter(deps, room.subject);
  let state = NOTHING_WATCHED;
  for (let sample = 0; sample < SAMPLES_PER_WATCH; sample += 1) {
    const began = deps.now();
    const picture = await room.eyes.observe('vitals', cancellation());
    await stopIfCancelled();
    const checks = room.subject.invariants.filter((i) => i.use === 'files').map((i) => i.check(picture));
    const at = instant(began);
    const next = advance(state, checks, { subject: room.subject.name, at, ...room.watch });
    state = next.state;
    const unknown = checks.filter(({ known }) => !known).map(({ invariant }) => invariant);
    deps.onSample(room.subject.name, at, await tell(next.findings, at), unknown);
    if (isCalm(next.findings) && deps.share?.isOneTooMany()) return;
    await context.sleep(Math.max(0, began + room.watch.sampleMs - deps.now()));
  }
}

/** A watch that ends here begins anew elsewhere, and counts the samples of what is broken from one again. */
const isCalm = ({ active, suspect }: Findings): boolean => active.length + suspect.length === 0;

/** Reports on change and as a keep-alive. What could not be delivered is told again with the next sample. */
function createReporter({ desk, now, warn }: WatchDeps, { name: subject, rules }: Room['subject']) {
  const watch = randomUUID();
  const givenOutMs = Context.current().info.currentAttemptScheduledTimestampMs;
  let seq = 0;
  let told = { text: '', at: Number.NEGATIVE_INFINITY };
  return async (findings: Findings, at: Instant): Promise<boolean> => {
    const text = outline(findings);
    if (text === told.text && now() - told.at < KEEP_ALIVE_MS) return false;
    seq += 1;
    try {
      const active = findings.active.map((violation) => withPriority(rules, violation));
      await desk.report({ subject, watch, seq, at, givenOutMs, ...findings, active });
      told = { text, at: now() };
      return true;
    } catch (error) {
      warn('a report did not reach the dispatcher', { subject, error: String(error) });
      return false;
    }
  };
}

/** What counts as a change: who is active and how severely, suspect or judged; not the ages in the messages. */
const outline = ({ active, suspect, judged }: Findings): string =>
  JSON.stringify([active.map((v) => `${v.fingerprint} ${v.severity}`).sort(), [...suspect].sort(), [...judged].sort()]);
