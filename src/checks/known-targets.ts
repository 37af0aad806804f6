import * as z from 'zod';
import type { Target } from '../domain/ids.js';
import type { SubjectStateStore } from '../subject/type.js';
import { type Check, isShipped } from './definition.js';
import type { Evaluation } from './evaluator.js';
import { getCheckKey } from './history.js';

/** Whether a check has ever passed, for each target that it has covered. */
type PassedTargets = ReadonlyMap<Target, boolean>;

/** Once this limit is exceeded, targets that the check no longer covers are forgotten. */
const MAX_TARGETS = 2_000;

/**
 * Records the targets on which a check passed in one sample. A check for a latent risk, such as too few replicas, opens
 * a ticket only on a target where it has passed before. So that it can also open one for a newly added node, that node
 * counts as having passed if all earlier nodes have.
 *
 * @returns `before` itself if nothing changed.
 */
export function recordPasses(
  before: PassedTargets,
  evaluations: readonly Pick<Evaluation, 'target' | 'verdict'>[],
): PassedTargets {
  const changed = evaluations.filter(
    ({ target, verdict }) => !before.has(target) || (verdict === 'passing' && !before.get(target)),
  );
  if (changed.length === 0) return before;
  const hasPassedEverywhere = before.size > 0 && [...before.values()].every(Boolean);
  const covered = new Set(evaluations.map(({ target }) => target));
  const after = new Map([...before].filter(([target]) => before.size <= MAX_TARGETS || covered.has(target)));
  for (const { target, verdict } of changed) after.set(target, verdict === 'passing' || hasPassedEverywhere);
  return after;
}

/**
 * Remembers the targets on which each check has ever had a result, to distinguish data that has gone missing from data
 * that was never available. The record is persisted, so that an open ticket is not cleared just because a data source
 * is down after Medic restarts.
 *
 * A check for a latent risk (a weakness that does no harm yet, such as too few replicas) opens a ticket only for a
 * target on which it used to pass, so the record also lists those targets.
 *
 * For a built-in check, only the targets on which it is failing are remembered. These checks run without the team
 * having asked for them, so missing data is reported only if the check was already failing.
 */
export interface KnownTargets {
  has(check: Check, evaluation: Pick<Evaluation, 'target' | 'node'>): boolean;
  /** Tracked only for checks that detect a latent risk, such as too few replicas. */
  hasPassed(check: Check, evaluation: Evaluation): boolean;
  add(check: Check, evaluations: readonly Evaluation[]): void;
  save(): Promise<void>;
}

const Stored = z.record(z.string(), z.record(z.string(), z.string()));

const getPassesKey = (check: Check): string => `${getCheckKey(check)} passed`;

export async function loadKnownTargets(checks: readonly Check[], store: SubjectStateStore): Promise<KnownTargets> {
  const stored = Stored.safeParse(await store.read()).data ?? {};
  // Store each target with its role, and treat it as a new target if the role changes. After a failover, it may be
  // normal for a node to stop reporting a value that it reported in its old role.
  const roles = new Map(checks.map((check) => [check, new Map(Object.entries(stored[getCheckKey(check)] ?? {}))]));
  const loadPasses = (check: Check): PassedTargets =>
    new Map(Object.entries(stored[getPassesKey(check)] ?? {}).map(([target, value]) => [target, value === 'true']));
  const passes = new Map(checks.filter(({ risk }) => risk === 'latent').map((check) => [check, loadPasses(check)]));
  let isChanged = false;
  const has: KnownTargets['has'] = (check, { target, node }) => roles.get(check)?.get(target) === (node?.role ?? '');
  return {
    has,
    hasPassed: (check, { target }) => passes.get(check)?.get(target) === true,
    add(check, evaluations) {
      const passed = passes.get(check);
      if (passed) {
        passes.set(check, recordPasses(passed, evaluations));
        isChanged ||= passes.get(check) !== passed;
      }
      const isKept = (one: Evaluation) => {
        if (one.verdict === 'unknown') return has(check, one);
        return !isShipped(check) || one.verdict === 'failing' || (one.verdict === 'pending' && has(check, one));
      };
      if (evaluations.every((one) => isKept(one) === has(check, one))) return;
      const known = evaluations.filter(isKept);
      roles.set(check, new Map(known.map(({ target, node }) => [target, node?.role ?? ''])));
      isChanged = true;
    },
    async save() {
      if (!isChanged) return;
      isChanged = false;
      const toRecord = (map: ReadonlyMap<string, string | boolean>) =>
        Object.fromEntries([...map].map(([target, value]) => [target, String(value)]));
      await store.write(
        Object.fromEntries([
          ...[...roles].map(([check, map]) => [getCheckKey(check), toRecord(map)]),
          ...[...passes].map(([check, map]) => [getPassesKey(check), toRecord(map)]),
        ]),
      );
    },
  };
}
