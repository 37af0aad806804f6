import type { RunningMedic } from '../../app/instance/bring-up.js';
import { type CheckResult, isFullyEvaluated, type Violation } from '../../src/domain/monitor/violation.js';
import { advanceWatchState, INITIAL_WATCH_STATE } from '../../src/domain/monitor/watch-state.js';
import type { ProfileName } from '../../src/domain/profile.js';
import { TIKV } from '../../subjects/tikv/lab.js';
import { startRounds } from './rounds.js';
import { createSecondObserver } from './second-observer.js';

const EVIDENCE_CHECKS = TIKV.checks.filter(({ use }) => use === 'evidence');

/** Statistics for an evidence-only health check (one that never opens tickets), collected on a healthy test cluster. */
interface EvidenceCheckStats {
  readonly invariant: string;
  /** Number of samples in which the check could be evaluated for every target. */
  judged: number;
  /** Number of samples in which the check was failing beyond its grace period. */
  falseViolations: number;
  readonly messages: string[];
}

/**
 * Runs the health checks that help with diagnosis but never open tickets. Repeats at the monitor's sample interval
 * until `stop` is called.
 */
export function watchEvidenceChecks(running: RunningMedic, profile: ProfileName) {
  const subjectContext = createSecondObserver(running, profile);
  const shown = EVIDENCE_CHECKS.map(
    ({ name }): EvidenceCheckStats => ({ invariant: name, judged: 0, falseViolations: 0, messages: [] }),
  );
  let state = INITIAL_WATCH_STATE;
  const rounds = startRounds(subjectContext.watch.sampleMs, async () => {
    const clusterState = await subjectContext.observer.observe('vitals');
    const checks = EVIDENCE_CHECKS.map((healthCheck) => healthCheck.check(clusterState));
    const next = advanceWatchState(state, checks, { subject: 'tikv', at: clusterState.at, ...subjectContext.watch });
    state = next.state;
    for (const one of shown) updateStats(one, checks, next.findings.active);
  });
  return {
    async end() {
      await rounds.stop();
      await subjectContext.observer.close();
      const promotable = shown.filter(({ judged, falseViolations }) => judged > 0 && falseViolations === 0);
      return { shown, promotable: promotable.map(({ invariant }) => invariant) };
    },
  };
}

const MAX_MESSAGES = 5;

function updateStats(shown: EvidenceCheckStats, checks: readonly CheckResult[], active: readonly Violation[]): void {
  const check = checks.find(({ invariant }) => invariant === shown.invariant);
  if (check && isFullyEvaluated(check)) shown.judged += 1;
  const broken = active.filter(({ invariant }) => invariant === shown.invariant);
  if (broken.length === 0) return;
  shown.falseViolations += 1;
  for (const { message } of broken) if (shown.messages.length < MAX_MESSAGES) shown.messages.push(message);
}
