import { transferLeader } from '../build.js';
import { computeLeaderScore, type StoreSnapshot } from '../cluster-snapshot.js';
import { checkLeaderSource, checkLeaderTarget } from '../filters.js';
import type { OperatorDraft } from '../operator.js';
import { isHealthy, listFollowerStoreIds, listIdleRegions, type SchedulingRound } from '../scheduler.js';

/** The scheduler's name in PD. */
export const BALANCE_LEADER = 'balance-leader-scheduler';
/**
 * Margin, in leaders, that PD uses to decide whether a leader transfer is worthwhile (PD: `leaderTolerantSizeRatio`).
 * The margin is subtracted from the source store's leader count and added to the target's before the two are compared.
 * `tolerant-size-ratio` overrides it.
 */
const TOLERANCE = 5;

/**
 * Moves up to `batch` leaders from stores with many leaders to stores with few (PD: `balance_leader.go`). Two stores
 * are balanced if their leader counts differ by at most twice the tolerance. Transfers in progress count as complete on
 * both the source and the target.
 *
 * Leader counts come from the previous round, to mimic the lag in a real PD's counts. As a result, the scheduler moves
 * slightly more leaders than the tolerance requires. For example, three stores that start with 28, 0 and 0 leaders end
 * with 12, 8 and 8.
 */
export function balanceLeaders(round: SchedulingRound, { batch }: { readonly batch: number }): OperatorDraft[] {
  const drafts: OperatorDraft[] = [];
  const taken = new Set<number>();
  while (drafts.length < batch) {
    const draft = findNextTransfer({ ...round, isBusy: (id) => round.isBusy(id) || taken.has(id) });
    if (draft === null) break;
    drafts.push(draft);
    taken.add(draft.report.region.id);
    round.influences.addDraft(draft);
  }
  return drafts;
}

/** Finds the next transfer, trying the sources with the most leaders and the targets with the fewest first. */
function findNextTransfer(round: SchedulingRound): OperatorDraft | null {
  const { survey } = round;
  const byScore = (a: StoreSnapshot, b: StoreSnapshot) =>
    getAdjustedLeaderScore(round, a) - getAdjustedLeaderScore(round, b);
  const sources = survey.stores.filter((store) => checkLeaderSource(store) === null).sort((a, b) => byScore(b, a));
  const targets = survey.stores.filter((store) => checkLeaderTarget(store) === null).sort(byScore);
  for (const source of sources) {
    for (const target of targets) {
      if (source.id === target.id || !shouldMove(round, source, target)) continue;
      const found = listIdleRegions(round).find(
        (report) =>
          isHealthy(report) && report.leader?.storeId === source.id && listFollowerStoreIds(report).includes(target.id),
      );
      if (found !== undefined) return buildTransferDraft(found, target.id);
    }
  }
  return null;
}

function buildTransferDraft(report: OperatorDraft['report'], to: number): OperatorDraft {
  return transferLeader({ desc: BALANCE_LEADER, kinds: ['leader'], priority: 'balance', report }, { to });
}

function getAdjustedLeaderScore({ influences, previousLeaderCount }: SchedulingRound, store: StoreSnapshot): number {
  return computeLeaderScore(store, previousLeaderCount(store.id) + influences.get(store.id).leaders);
}

/** Checks whether moving a leader would improve the balance (PD: `solver.shouldBalance`). */
function shouldMove(
  { survey, influences, previousLeaderCount }: SchedulingRound,
  source: StoreSnapshot,
  target: StoreSnapshot,
): boolean {
  const tolerance = Math.trunc(survey.getNumericSetting('tolerant-size-ratio') || TOLERANCE);
  const giving = -Math.abs(influences.get(source.id).leaders) - tolerance;
  const taking = Math.abs(influences.get(target.id).leaders) + tolerance;
  const [left, right] = [previousLeaderCount(source.id) + giving, previousLeaderCount(target.id) + taking];
  return computeLeaderScore(source, left) > computeLeaderScore(target, right);
}
