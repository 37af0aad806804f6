import { randomUUID } from 'node:crypto';
import { Context } from '@temporalio/activity';
import { type Instant, instant } from '../src/domain/ids.js';
import { type CheckHistories, type Coverage, trackUnknownChecks } from '../src/domain/monitor/unknown-checks.js';
import { type Check, isWhole } from '../src/domain/monitor/violation.js';
import { advance, brokenNow, type Findings, NOTHING_WATCHED } from '../src/domain/monitor/watching.js';
import { withPriority } from '../src/reasoner/rules/matching.js';
import { listMissingSources } from '../src/subject/coverage.js';
import type { MissingSource } from '../src/subject/protocol.js';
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
  /** Told after each sample: for metrics and `medic status`. */
  readonly onSample: (subject: string, at: Instant, reported: boolean, gaps: SampleGaps) => void;
  readonly warn: (message: string, fields: Record<string, unknown>) => void;
}

/** What one sample could not see. */
export interface SampleGaps {
  /** Checks that had no result at all. */
  readonly unknown: readonly string[];
  readonly coverage: Coverage;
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
  // Kept across watches, so that a source that stops near the end of one is still known to have worked.
  const histories = new Map<string, CheckHistories>();
  return {
    async watch({ subject }) {
      const room = roomOf(deps.rooms, subject);
      const stop = beat(BEAT_MS);
      const end = deps.share?.begin(subject);
      try {
        await watchSubject(deps, room, histories);
      } finally {
        stop();
        end?.();
      }
    },
  };
}

async function watchSubject(deps: WatchDeps, room: Room, histories: Map<string, CheckHistories>): Promise<void> {
  const subject = room.subject.name;
  const definitions = room.subject.invariants.filter(({ use }) => use === 'files');
  const context = Context.current();
  const tell = createReporter(deps, room.subject);
  let state = NOTHING_WATCHED;
  for (let sample = 0; sample < SAMPLES_PER_WATCH; sample += 1) {
    const began = deps.now();
    const picture = await room.eyes.observe('vitals', cancellation());
    await stopIfCancelled();
    const checks = definitions.map((invariant) => invariant.check(picture));
    const sources = listMissingSources(room, picture);
    const at = instant(began);
    const next = advance(state, checks, { subject, at, ...room.watch });
    state = next.state;
    const unknown = trackUnknownChecks(histories.get(subject) ?? {}, {
      subject,
      at,
      definitions,
      checks,
      broken: brokenNow(state),
      reason: describeFailure(sources),
    });
    histories.set(subject, unknown.histories);
    const findings = { ...next.findings, active: [...next.findings.active, ...unknown.violations] };
    deps.onSample(subject, at, await tell(findings, at), gapsOf(checks, sources));
    if (isCalm(findings) && deps.share?.isOneTooMany()) return;
    await context.sleep(Math.max(0, began + room.watch.sampleMs - deps.now()));
  }
}

function describeFailure(sources: readonly MissingSource[]): string | null {
  const failed = sources.find(({ unavailable }) => !unavailable);
  return failed ? `no data from ${failed.name}: ${failed.reason}` : null;
}

const gapsOf = (checks: readonly Check[], sources: readonly MissingSource[]): SampleGaps => ({
  unknown: checks.filter(({ known }) => !known).map(({ invariant }) => invariant),
  coverage: {
    unknownChecks: checks
      .filter((check) => !isWhole(check) && !check.unavailable && check.broken.length === 0)
      .map(({ invariant }) => invariant),
    missingSources: sources.map(({ name }) => name),
  },
});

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
