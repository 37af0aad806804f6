import { createHash } from 'node:crypto';
import * as z from 'zod';
import type { SubjectStateStore } from '../subject/type.js';
import type { Check } from './definition.js';
import type { Evaluation } from './evaluator.js';

/**
 * Remembers on which targets each check has ever had a result. This distinguishes lost data from a coverage gap. It survives
 * restarts, so that a source that is down after a restart does not clear an open ticket.
 */
export interface KnownTargets {
  has(check: Check, evaluation: Evaluation): boolean;
  add(check: Check, evaluations: readonly Evaluation[]): void;
  /** Stores the additions, if there are any. */
  save(): Promise<void>;
}

const Stored = z.record(z.string(), z.record(z.string(), z.string()));

/**
 * Returns a check's storage key. The key includes a hash of the condition, so editing the condition resets the check's
 * known targets.
 */
const getKey = ({ id, when }: Check): string =>
  `${id} ${createHash('sha256').update(when.text).digest('hex').slice(0, 12)}`;

export async function loadKnownTargets(checks: readonly Check[], store: SubjectStateStore): Promise<KnownTargets> {
  const stored = Stored.safeParse(await store.read()).data ?? {};
  // The role is stored with each target, because a node may rightly lack a value after a failover.
  const roles = new Map(checks.map((check) => [check, new Map(Object.entries(stored[getKey(check)] ?? {}))]));
  let isChanged = false;
  const has: KnownTargets['has'] = (check, { target, node }) => roles.get(check)?.get(target) === (node?.role ?? '');
  return {
    has,
    add(check, evaluations) {
      if (evaluations.every((one) => one.verdict === 'unknown' || has(check, one))) return;
      const known = evaluations.filter((one) => one.verdict !== 'unknown' || has(check, one));
      roles.set(check, new Map(known.map(({ target, node }) => [target, node?.role ?? ''])));
      isChanged = true;
    },
    async save() {
      if (!isChanged) return;
      isChanged = false;
      await store.write(Object.fromEntries([...roles].map(([check, map]) => [getKey(check), Object.fromEntries(map)])));
    },
  };
}
