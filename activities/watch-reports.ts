import { randomUUID } from 'node:crypto';
import pTimeout from 'p-timeout';
import { needsOwnTicket } from '../src/domain/dispatch/cause-groups.js';
import type { Instant } from '../src/domain/ids.js';
import type { Violation } from '../src/domain/monitor/violation.js';
import type { WatchFindings } from '../src/domain/monitor/watch-state.js';
import { withPriority } from '../src/subject/diagnosis.js';
import { listDownNodes, listNodeKinds } from '../src/subject/health.js';
import type { DispatcherPort } from '../workflows/contract.js';
import type { SubjectContext, SubjectContexts } from './subject-context.js';

export interface ReporterDeps {
  readonly subjectContexts: SubjectContexts;
  readonly dispatcher: DispatcherPort;
  /** Gets the findings of every sample, whether or not the dispatcher does. */
  readonly onFindings?: (subject: string, findings: WatchFindings, checks: readonly string[]) => void;
  readonly now: () => number;
  readonly warn: (message: string, fields: Record<string, unknown>) => void;
}

/** The reporting state of one service, kept from one run of the `watch` activity to the next. */
export interface ReportMemory {
  /** Maps the fingerprint of each reported violation that has not yet cleared to the name of its health check. */
  readonly uncleared: Map<string, string>;
  /** The last time at which the service had an active violation. */
  activeAtMs?: number;
}

/**
 * Intervals at which an unchanged report is repeated. Temporal Cloud bills each report, so a service that has been
 * healthy for `HEALTHY_AFTER_MS` reports less often.
 */
const KEEP_ALIVE_MS = { usual: 60_000, healthy: 300_000 };
const HEALTHY_AFTER_MS = 10 * 60_000;
/** Rate limit for routine reports, which neither raise nor clear a violation. All of a worker's services share it. */
const ROUTINE_REPORTS_PER_SECOND = 2;
/** Sampling goes on beside a report that takes longer, so that an outage is still seen while Temporal hangs. */
const REPORT_WAIT_MS = 3_000;

/**
 * Creates a function that sends findings to the dispatcher (the workflow that opens tickets) when they change, and
 * periodically as a keep-alive. The function returns whether it sent a report. A failed report is retried with the next
 * sample.
 *
 * @param givenOutMs - When Temporal gave out the monitor's activity. Without one, the findings stay on this worker.
 */
export function createReporter(
  { dispatcher, now, warn, subjectContexts, onFindings }: ReporterDeps,
  service: SubjectContext['subject'],
  memory: ReportMemory,
  givenOutMs: number | undefined,
) {
  const subject = service.name;
  const checks = service.checks.map(({ name }) => name);
  const watch = randomUUID();
  const routineGapMs = (1_000 * (subjectContexts.size - 1)) / ROUTINE_REPORTS_PER_SECOND;
  let seq = 0;
  let last = { active: '', progress: '', atMs: Number.NEGATIVE_INFINITY };
  let isSending = false;

  async function send(findings: WatchFindings, at: Instant, state: unknown): Promise<boolean> {
    const summary = summariseFindings(findings);
    const cleared = listCleared(memory, findings);
    if (findings.active.length > 0) memory.activeAtMs = now();
    const isHealthy = memory.activeAtMs === undefined || now() - memory.activeAtMs >= HEALTHY_AFTER_MS;
    const keepAliveMs = isHealthy ? KEEP_ALIVE_MS.healthy : KEEP_ALIVE_MS.usual;
    const waitMs = summary.progress === last.progress ? keepAliveMs : Math.min(routineGapMs, keepAliveMs);
    if (summary.active === last.active && cleared.length === 0 && now() - last.atMs < waitMs) return false;
    seq += 1;
    isSending = true;
    try {
      const isRepeat = summary.active === last.active && summary.progress === last.progress;
      await dispatcher.report({
        subject,
        watch,
        seq,
        at,
        givenOutMs,
        ...findings,
        ...(!isRepeat && { nodes: [...listNodeKinds(service, state).keys()] }),
      });
      last = { ...summary, atMs: now() };
      for (const fingerprint of cleared) memory.uncleared.delete(fingerprint);
      for (const { fingerprint, invariant } of findings.active) memory.uncleared.set(fingerprint, invariant);
      return true;
    } catch (error) {
      warn('failed to send a health report to the workflow that opens tickets', { subject, error: String(error) });
      return false;
    } finally {
      isSending = false;
    }
  }

  return async (given: WatchFindings, at: Instant, state: unknown): Promise<boolean> => {
    let findings = given;
    try {
      findings = { ...given, active: locateViolations(service, state, given.active) };
    } catch (error) {
      // A plug-in that cannot describe its nodes must not stop its own monitoring.
      warn('the nodes of the failing checks are unknown', { subject, error: String(error) });
    }
    onFindings?.(subject, findings, checks);
    if (givenOutMs === undefined || isSending) return false;
    return pTimeout(send(findings, at, state), { milliseconds: REPORT_WAIT_MS, fallback: () => true });
  };
}

/** Adds what the gate needs to group tickets, so that a new ticket does not have to read the service first. */
function locateViolations(service: SubjectContext['subject'], state: unknown, violations: readonly Violation[]) {
  if (violations.length === 0) return violations;
  const kinds = listNodeKinds(service, state);
  const hosts = new Map(service.nodes?.(state).map(({ name, parameters }) => [name, parameters.host]));
  const down = new Set(listDownNodes(service, state));
  const stopped = new Set(service.quorum(state).members.flatMap(({ id, isDown }) => (isDown ? id : [])));
  return violations.map((violation): Violation => {
    const node = violation.target ?? '';
    const host = hosts.get(node);
    const kind = kinds.get(node);
    const located: Violation = {
      ...violation,
      ...(host && { host }),
      ...(down.has(node) &&
        !needsOwnTicket(violation) && { isDown: true, ...(stopped.has(node) && { isStopped: true }) }),
    };
    return { ...withPriority(service.symptoms, located), ...(kind && { node: kind }) };
  });
}

function listCleared({ uncleared }: ReportMemory, { active, suspect, judged }: WatchFindings): string[] {
  const current = new Set([...suspect, ...active.map(({ fingerprint }) => fingerprint)]);
  return [...uncleared].flatMap(([id, check]) => (!current.has(id) && judged.includes(check) ? id : []));
}

/**
 * Summarises findings as two strings that can be compared between samples. `active` lists the violations with their
 * severity and cause. `progress` lists the suspected failures and the checks that were evaluated. Messages are left
 * out, because they contain elapsed times that change with every sample.
 */
const summariseFindings = ({ active, suspect, judged, evaluated }: WatchFindings) => ({
  active: JSON.stringify(active.map((v) => `${v.fingerprint} ${v.severity} ${v.causedBy}`).sort()),
  progress: JSON.stringify([[...suspect].sort(), judged.length > 0 ? [...judged].sort() : evaluated]),
});
