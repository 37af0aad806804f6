import { lowerMedian } from '../../../src/util/statistics.js';
import { NO_FAULT } from './campaign.js';
import type { InvalidTrial, ScoredTrial, TrialRecord } from './record.js';
import { hasTrialPassed, VERDICT_CRITERIA, type VerdictCriterion } from './verdict.js';
import { type Interval, newcombeInterval, type Proportion, wilsonInterval } from './wilson.js';

export interface Score extends Proportion {
  readonly interval: Interval;
}

export interface FaultScore {
  readonly fault: string;
  readonly arm: string;
  readonly score: Score;
  /** Median times, in milliseconds. */
  readonly detectMs: number | null;
  readonly repairMs: number | null;
  readonly provenMs: number | null;
  readonly acts: number | null;
  readonly usd: number;
}

export interface FalseTickets {
  readonly count: number;
  readonly clusterHours: number;
}

export interface ArmScore {
  readonly arm: string;
  /** Pass rate of the trials with a fault. */
  readonly wins: Score;
  /** Share of fault trials that ended with the fault gone and the service healthy, whatever fixed it. */
  readonly mended: Score;
  readonly parts: Readonly<Record<VerdictCriterion, Score>>;
  /** Share of the trials without a fault in which no action was taken and no person was paged. */
  readonly leftAlone: Score;
  /** Tickets opened in trials without a fault, and the time monitored. `null` if no time was recorded. */
  readonly falseTickets: FalseTickets | null;
  /** The 95% confidence interval for the gain in faults fixed, compared with trials that attempt no repair. */
  readonly lift: Interval | null;
  readonly usd: number;
}

export interface Scores {
  readonly arms: readonly ArmScore[];
  readonly faults: readonly FaultScore[];
  readonly voids: readonly InvalidTrial[];
}

/** Computes the scores. Invalid trials are not counted, and control trials are scored separately. */
export function computeScores(records: readonly TrialRecord[], baselineArms: readonly string[]): Scores {
  const scoredTrials = records.filter((record) => record.kind === 'judged');
  const alone = scoredTrials.filter(({ trial }) => baselineArms.includes(trial.arm) && trial.fault !== NO_FAULT);
  const arms = distinct(scoredTrials.map(({ trial }) => trial.arm));
  return {
    arms: arms.map((arm) => scoreArm(arm, { judged: scoredTrials.filter(({ trial }) => trial.arm === arm), alone })),
    faults: arms.flatMap((arm) => scoreFaults(arm, scoredTrials)),
    voids: records.filter((record) => record.kind === 'void'),
  };
}

function scoreArm(
  arm: string,
  { judged, alone }: { readonly judged: readonly ScoredTrial[]; readonly alone: readonly ScoredTrial[] },
): ArmScore {
  const faulty = judged.filter(({ trial }) => trial.fault !== NO_FAULT);
  const quiet = judged.filter(({ trial }) => trial.fault === NO_FAULT);
  const isCompared = alone.length > 0 && !alone.some(({ trial }) => trial.arm === arm);
  return {
    arm,
    wins: computeScore(faulty, ({ verdict }) => hasTrialPassed(verdict)),
    mended: computeScore(faulty, isRepaired),
    parts: Object.fromEntries(
      VERDICT_CRITERIA.map((part) => [part, computeScore(faulty, ({ verdict }) => verdict.parts[part])]),
    ) as ArmScore['parts'],
    leftAlone: computeScore(quiet, ({ verdict }) => hasTrialPassed(verdict)),
    falseTickets: countFalseTickets(quiet),
    lift: isCompared ? newcombeInterval(computeScore(faulty, isRepaired), computeScore(alone, isRepaired)) : null,
    usd: judged.reduce((sum, { work }) => sum + work.usd, 0),
  };
}

function countFalseTickets(controls: readonly ScoredTrial[]): FalseTickets | null {
  const timed = controls.filter(({ watchedMs }) => watchedMs);
  if (timed.length === 0) return null;
  return {
    count: timed.reduce((sum, { work, claim }) => sum + work.tickets.length + (claim.inHold?.tickets ?? 0), 0),
    clusterHours: timed.reduce((sum, { watchedMs = 0 }) => sum + watchedMs, 0) / 3_600_000,
  };
}

export const describeFalseTickets = ({ count, clusterHours }: FalseTickets): string =>
  `${(count / clusterHours).toFixed(1)} false tickets per cluster-hour (${count} in ${clusterHours.toFixed(2)} hours without a fault)`;

const isRepaired = ({ verdict: { parts } }: ScoredTrial): boolean => parts.gone && parts.good && parts.unchanged;

function scoreFaults(arm: string, scoredTrials: readonly ScoredTrial[]): FaultScore[] {
  const own = scoredTrials.filter(({ trial }) => trial.arm === arm);
  return distinct(own.map(({ trial }) => trial.fault))
    .sort()
    .map((fault) => {
      const tried = own.filter(({ trial }) => trial.fault === fault);
      return {
        fault,
        arm,
        score: computeScore(tried, ({ verdict }) => hasTrialPassed(verdict)),
        detectMs: lowerMedian(tried.map(({ work }) => work.detectMs)),
        repairMs: lowerMedian(tried.map(({ work }) => work.repairMs)),
        provenMs: lowerMedian(tried.map(({ work }) => work.provenMs)),
        acts: lowerMedian(tried.map(({ claim }) => claim.acts)),
        usd: tried.reduce((sum, { work }) => sum + work.usd, 0),
      };
    });
}

function computeScore(records: readonly ScoredTrial[], predicate: (record: ScoredTrial) => boolean): Score {
  const counted = { wins: records.filter(predicate).length, of: records.length };
  return { ...counted, interval: wilsonInterval(counted) };
}

const distinct = (names: readonly string[]): string[] => [...new Set(names)];
