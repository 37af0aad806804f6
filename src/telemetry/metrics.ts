import { Counter, exponentialBuckets, Gauge, Histogram, Registry } from 'prom-client';
import type { RulingKind } from '../domain/approval/proposal.js';
import { type Instant, instant } from '../domain/ids.js';
import type { Phase } from '../domain/ticket/phases.js';
import { OPEN_PHASES } from '../domain/ticket/phases.js';
import { bounded } from './bounded.js';
import { inTime } from './in-time.js';

/** How many open tickets are in each phase; a phase that is left out has none. */
export type TicketCounts = Readonly<Partial<Record<Phase, number>>>;

export interface MetricsOptions {
  readonly clock: { now(): number };
  /** Asked at each scrape. If it fails or takes too long, `medic_tickets` is absent: unknown is not zero. */
  readonly ticketCounts: () => Promise<TicketCounts>;
  /** Default 2000. */
  readonly ticketCountsWithinMs?: number;
  /** Asked at each scrape: is this machine too busy for the time table? */
  readonly isTooBusy?: () => boolean;
}

/** What Medic counts about itself. Told by activities and sinks, never by workflow code, which is replayed. */
export interface Metrics {
  readonly registry: Registry;
  /** These subjects are to be observed from now on: one that never is shows by its age, and none is counted as `other`. */
  watches(subjects: Iterable<string>): void;
  ticketMoved(move: { readonly subject: string; readonly to: Phase }): void;
  ruled(kind: RulingKind): void;
  looked(): void;
  acted(outcome: ActResult): void;
  /** A model gave no thought: the API refuses the request, the call failed, or the model declined to answer. */
  modelFailed(failure: { readonly model: string; readonly kind: 'final' | 'retry' | 'refusal' }): void;
  /** From the beginning of the trouble to the ticket, to the end of the act, to the proof. */
  took(step: { readonly subject: string; readonly what: 'detect' | 'repair' | 'prove'; readonly ms: number }): void;
  /** The subject was sampled at this time; older times than the last are ignored. */
  observed(sample: { readonly subject: string; readonly at: Instant; readonly unknown?: readonly string[] }): void;
  /** When the subject was sampled last, or announced, if it never was; `null`: neither. */
  lastObserved(subject: string): Instant | null;
  /** A watch of the subject began here, or ended. */
  watching(subject: string, isWatched: boolean): void;
  /** Subjects that no worker watches, as far as this one knows. */
  unwatched(subjects: readonly string[]): void;
  /** The patrol reported to the desk. */
  reported(): void;
}

export type ActResult = 'ok' | 'failed' | 'refused' | 'unknown';

const FAILURES = { final: 'refused', retry: 'failed', refusal: 'declined' } as const;

/** More subjects than this that nobody announced are counted together as `other`. */
const MAX_SUBJECTS = 50;
/** As many models. */
const MAX_MODELS = 20;
/** 0.5 s to about 70 min. */
const BUCKETS = exponentialBuckets(0.5, 2, 14);

/** Metrics in a registry of their own, so that several instances in one process do not mix. */
export function createMetrics({
  clock,
  ticketCounts,
  ticketCountsWithinMs = 2_000,
  isTooBusy,
}: MetricsOptions): Metrics {
  const registry = new Registry();
  const registers = [registry];
  const watched = new Set<string>();
  const subjectLabel = bounded(MAX_SUBJECTS, watched);
  const seconds = (what: string, help: string) =>
    new Histogram({ name: `medic_seconds_to_${what}`, help, labelNames: ['subject'], buckets: BUCKETS, registers });

  const moves = new Counter({
    name: 'medic_ticket_moves_total',
    help: 'Moves of tickets by the phase they led to.',
    labelNames: ['subject', 'to'],
    registers,
  });
  const rulings = new Counter({
    name: 'medic_rulings_total',
    help: 'Policy decisions.',
    labelNames: ['kind'],
    registers,
  });
  const looks = new Counter({ name: 'medic_looks_total', help: 'Read-only steps that were carried out.', registers });
  const acts = new Counter({
    name: 'medic_acts_total',
    help: 'Mutating steps by outcome.',
    labelNames: ['outcome'],
    registers,
  });
  const modelLabel = bounded(MAX_MODELS);
  const modelFailures = new Counter({
    name: 'medic_model_failures_total',
    help: 'Calls that gave no thought: the request was refused, the call failed, or the model declined to answer.',
    labelNames: ['model', 'what'],
    registers,
  });
  const observations = new Counter({
    name: 'medic_observations_total',
    help: 'Samples of a subject that its patrol took.',
    labelNames: ['subject'],
    registers,
  });
  const reports = new Counter({
    name: 'medic_reports_total',
    help: 'Reports of patrols to their dispatchers.',
    registers,
  });
  const times = {
    detect: seconds('detect', 'From the beginning of the trouble to its ticket.'),
    repair: seconds('repair', 'From the beginning of the trouble to the end of the act that repaired it.'),
    prove: seconds('prove', 'From the beginning of the trouble to the proof of its repair.'),
  };
  const observed = observationAge({ clock, registry });
  const unjudged = unknownChecks(registry);
  if (isTooBusy)
    new Gauge({
      name: 'medic_machine_too_busy',
      help: '1 while this machine is too busy to tell whether a subject is late or Medic is.',
      registers,
      collect() {
        this.set(isTooBusy() ? 1 : 0);
      },
    });
  const since = new Gauge({
    name: 'medic_watched_since_seconds',
    help: 'Since when this worker watches a subject, as a Unix time; absent while it does not.',
    labelNames: ['subject'],
    registers,
  });
  const alone = new Gauge({
    name: 'medic_unwatched',
    help: '1 for a subject that no worker watches. Told by the one worker that looks after all of them.',
    labelNames: ['subject'],
    registers,
  });
  ticketGauge({ ticketCounts, withinMs: ticketCountsWithinMs, registry });

  return {
    registry,
    watches: (subjects) => {
      for (const subject of subjects) {
        watched.add(subject);
        observed.note(subject, clock.now());
      }
    },
    ticketMoved: ({ subject, to }) => moves.inc({ subject: subjectLabel(subject), to }),
    ruled: (kind) => rulings.inc({ kind }),
    looked: () => looks.inc(),
    acted: (outcome) => acts.inc({ outcome }),
    modelFailed: ({ model, kind }) => modelFailures.inc({ model: modelLabel(model), what: FAILURES[kind] }),
    took: ({ subject, what, ms }) => times[what].observe({ subject: subjectLabel(subject) }, ms / 1_000),
    observed: ({ subject, at, unknown = [] }) => {
      observations.inc({ subject: subjectLabel(subject) });
      unjudged(subjectLabel(subject), unknown);
      observed.note(subjectLabel(subject), Date.parse(at));
    },
    lastObserved: (subject) => {
      const atMs = observed.lastMs.get(subjectLabel(subject));
      return atMs === undefined ? null : instant(atMs);
    },
    watching(subject, isWatched) {
      if (isWatched) since.set({ subject: subjectLabel(subject) }, Math.round(clock.now() / 1_000));
      else since.remove({ subject: subjectLabel(subject) });
    },
    unwatched(subjects) {
      alone.reset();
      for (const subject of subjects) alone.set({ subject: subjectLabel(subject) }, 1);
    },
    reported: () => reports.inc(),
  };
}

/** Computed when scraped, so it rises while nobody observes: a stuck patrol shows. */
function observationAge({ clock, registry }: { clock: MetricsOptions['clock']; registry: Registry }) {
  const lastMs = new Map<string, number>();
  new Gauge({
    name: 'medic_last_observation_age_seconds',
    help: 'Time since the last sample of a subject; without one, since the worker started.',
    labelNames: ['subject'],
    registers: [registry],
    collect() {
      for (const [subject, atMs] of lastMs) this.set({ subject }, Math.max(0, clock.now() - atMs) / 1_000);
    },
  });
  const note = (subject: string, atMs: number) => lastMs.set(subject, Math.max(atMs, lastMs.get(subject) ?? atMs));
  return { lastMs, note };
}

/** A patrol that looks and sees nothing: what a sample could not judge is 1 until one can. */
function unknownChecks(registry: Registry) {
  const gauge = new Gauge({
    name: 'medic_check_unknown',
    help: '1 while samples of a subject cannot judge this check; absent for one that they always could.',
    labelNames: ['subject', 'check'],
    registers: [registry],
  });
  const seen = new Map<string, Set<string>>();
  return (subject: string, unknown: readonly string[]) => {
    const checks = seen.get(subject) ?? new Set<string>();
    seen.set(subject, checks);
    for (const check of unknown) checks.add(check);
    for (const check of checks) gauge.set({ subject, check }, unknown.includes(check) ? 1 : 0);
  };
}

interface TicketGaugeOptions {
  readonly ticketCounts: MetricsOptions['ticketCounts'];
  readonly withinMs: number;
  readonly registry: Registry;
}

function ticketGauge({ ticketCounts, withinMs, registry }: TicketGaugeOptions): void {
  new Gauge({
    name: 'medic_tickets',
    help: 'Open tickets by phase; medic_ticket_moves_total has how they ended. Absent while the counts cannot be had.',
    labelNames: ['phase'],
    registers: [registry],
    async collect() {
      const counts = await inTime(ticketCounts, withinMs).catch(() => null);
      this.reset();
      if (counts === null) return;
      for (const phase of OPEN_PHASES) this.set({ phase }, counts[phase] ?? 0);
    },
  });
}
