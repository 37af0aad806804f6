import type { RecordedCheck } from '../subject/check-outcome.js';
import { type Check, coversNode, isShipped } from './definition.js';
import { dependsOnClock, type Round } from './evaluator.js';
import type { SourceReading } from './sources/reading.js';

/**
 * Limits the CPU cost of a built-in check. Up to this many nodes, the check runs in every monitor sample. With twice as
 * many, it runs in every second sample, and so on. The node count is multiplied by the number of monitored services.
 */
const NODES_PER_SAMPLE = 30;
/**
 * The usual maximum number of samples between two evaluations of a check. With 5 s samples, evaluations are 50 s apart,
 * so two consecutive ones fit in a one-minute time window.
 */
const MAX_TURNS = 10;
/** Replaces `MAX_TURNS` for a check whose sources are all polled rarely. */
const MAX_SLOW_TURNS = 20;
const RECOUNT_SAMPLES = 5;

/**
 * Reduces the cost of built-in checks in a large cluster, by evaluating only some of them in each sample, in rotation.
 * In such a cluster, a node's metrics are read only every few minutes, so most evaluations would repeat the previous
 * result. In a small cluster, a check that found nothing is evaluated again as soon as one of its readings is replaced.
 */
export interface Rotation {
  /** Advances to the next sample. If the number of nodes has changed, every check is evaluated in that sample. */
  advance(round: Round): void;
  /** Returns the check's previous result if this sample may reuse it, and otherwise `null`. */
  reuse(check: Check, index: number, previous: RecordedCheck | undefined): RecordedCheck | null;
  /** Call after each evaluation. A check that is graphed needs a value in every sample. */
  noteEvaluated(check: Check, isGraphed: boolean): void;
}

export interface RotationOptions {
  readonly sampleMs: number;
  /** The number of services that the process monitors. @default 1 */
  readonly watched?: number;
}

export function createRotation({ sampleMs, watched = 1 }: RotationOptions): Rotation {
  let sample = 0;
  let round: Round | null = null;
  let isResized = true;
  const turnsByCheck = new Map<Check, number>();
  const readingsByCheck = new Map<Check, readonly SourceReading[]>();
  let nodesText = '';

  function isUnchanged(check: Check, current: Round): boolean {
    const before = readingsByCheck.get(check);
    return (
      before !== undefined &&
      listReadings(check, current).every((one, at) => one === before[at] && one.kind === 'response')
    );
  }

  function countTurns(check: Check, { nodes, getReading }: Round): number {
    const isPerNode = check.scope === 'node' || check.terms.some(({ argument }) => argument.isPerNode);
    const covered = isPerNode ? nodes.filter((node) => coversNode(check, node)) : [null];
    const turns = Math.max(1, Math.ceil((covered.length * watched) / NODES_PER_SAMPLE));
    if (turns < MAX_TURNS) return turns;
    const intervals = check.when.uses.map(({ source }) => getReading(source, covered[0] ?? null).intervalMs);
    return Math.max(MAX_TURNS, Math.min(MAX_SLOW_TURNS, Math.floor(Math.min(...intervals) / sampleMs / 2)));
  }

  return {
    advance(current) {
      sample += 1;
      isResized = current.nodes.length !== round?.nodes.length;
      round = current;
      const text = round.nodes.length * watched <= NODES_PER_SAMPLE ? JSON.stringify(round.nodes) : '';
      if (text !== nodesText) readingsByCheck.clear();
      nodesText = text;
      // Periodically recalculate how often each check is evaluated. That depends on the polling intervals, which are
      // known only after the first reads and change with the size of the responses.
      if (isResized || sample % RECOUNT_SAMPLES === 0) turnsByCheck.clear();
    },
    reuse(check, index, previous) {
      if (!round || !previous || isResized || !isShipped(check) || previous.failing || previous.pending) return null;
      if (!previous.unknown && !previous.preexisting && isUnchanged(check, round)) return previous;
      const turns = turnsByCheck.get(check) ?? countTurns(check, round);
      turnsByCheck.set(check, turns);
      return (sample + index) % turns === 0 ? null : previous;
    },
    noteEvaluated(check, isGraphed) {
      if (round && nodesText && !isGraphed && isShipped(check) && !check.isBasic && !dependsOnClock(check.when))
        readingsByCheck.set(check, listReadings(check, round));
      else readingsByCheck.delete(check);
    },
  };
}

function listReadings(check: Check, { nodes, getReading }: Round): readonly SourceReading[] {
  const covered = nodes.filter((node) => coversNode(check, node));
  const readings: SourceReading[] = [];
  for (const { source } of check.when.uses)
    for (const node of covered.length > 0 ? covered : [null]) readings.push(getReading(source, node));
  return readings;
}
