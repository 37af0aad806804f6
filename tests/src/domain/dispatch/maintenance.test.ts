import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { createDispatcherState } from '../../../../src/domain/dispatch/dispatcher.js';
import { grantLease } from '../../../../src/domain/dispatch/lease.js';
import {
  closeWindow,
  findActiveWindow,
  getMsUntilNextWindowEnd,
  listExpiredWindows,
  MAX_WINDOW_MS,
  type MaintenanceState,
  NO_MAINTENANCE,
  openWindow,
  suppressViolations,
  validateMaintenanceRequest,
} from '../../../../src/domain/dispatch/maintenance.js';
import { ticketId } from '../../../../src/domain/ids.js';
import type { Report, Severity, Violation } from '../../../../src/domain/monitor/violation.js';
import { addMs } from '../../../../src/domain/ticket/waits.js';

const NOW = '2026-01-02T03:00:00.000Z';
const HOUR = 3_600_000;
const request = (target: string | null) => ({ target, forMs: HOUR, by: 'ana', reason: 'kernel upgrade' });
const withWindow = (target: string | null, maintenanceState = NO_MAINTENANCE) =>
  openWindow(maintenanceState, request(target), NOW).maintenance;
const violation = (checkName: string, target: string | null, severity: Severity = 'high'): Violation => ({
  invariant: checkName,
  target,
  severity,
  message: checkName,
  since: NOW,
  fingerprint: `tikv:${checkName}:${target ?? '-'}`,
});
const report = (active: readonly Violation[], part: Partial<Report> = {}): Report => ({
  subject: 'tikv',
  seq: 1,
  watch: 'w',
  at: addMs(NOW, 1_000),
  active,
  suspect: [],
  judged: [],
  ...part,
});
const noTargets: ReadonlySet<string> = new Set();
const listRecordedViolations = ({ open }: MaintenanceState) =>
  open.flatMap((window) => window.recorded.map(({ violation: { fingerprint }, isActive }) => [fingerprint, isActive]));

const DOWN = violation('store-up', 'tikv-2');
const OTHER = violation('store-up', 'tikv-3');
const SLOW = violation('regions-no-pending-peer', null, 'medium');
const UNRESPONSIVE = violation('service-answers', null, 'critical');

describe('a maintenance window', () => {
  it('records violations on its target, and lets other violations open tickets', () => {
    const held = suppressViolations(withWindow('tikv-2'), report([DOWN, OTHER]), noTargets);
    expect(held.report.active).toEqual([OTHER]);
    expect(listRecordedViolations(held.maintenance)).toEqual([[DOWN.fingerprint, true]]);
  });

  it('also suppresses untargeted symptoms while its target is failing, unless they are critical', () => {
    const alone = suppressViolations(withWindow('tikv-2'), report([SLOW]), noTargets);
    expect(alone.report.active).toEqual([SLOW]);
    const together = suppressViolations(withWindow('tikv-2'), report([DOWN, SLOW, UNRESPONSIVE]), noTargets);
    expect(together.report.active).toEqual([UNRESPONSIVE]);
    const worse = suppressViolations(
      together.maintenance,
      report([DOWN, { ...SLOW, severity: 'critical' }]),
      noTargets,
    );
    expect(worse.report.active).toEqual([{ ...SLOW, severity: 'critical' }]);
  });

  it('records all violations when it covers the whole service', () => {
    expect(
      suppressViolations(withWindow(null), report([DOWN, OTHER, SLOW, UNRESPONSIVE]), noTargets).report.active,
    ).toEqual([]);
  });

  it('does not suppress a violation that is already on a ticket', () => {
    const held = suppressViolations(withWindow('tikv-2'), report([DOWN]), new Set([DOWN.fingerprint]));
    expect(held.report.active).toEqual([DOWN]);
    expect(listRecordedViolations(held.maintenance)).toEqual([]);
  });

  it('returns the violations that have not recovered when it closes', () => {
    const broken = suppressViolations(withWindow('tikv-2'), report([DOWN, SLOW]), noTargets).maintenance;
    const suppressionResult = suppressViolations(
      broken,
      report([DOWN], { judged: [SLOW.invariant, DOWN.invariant] }),
      noTargets,
    ).maintenance;
    expect(listRecordedViolations(suppressionResult)).toEqual([
      [DOWN.fingerprint, true],
      [SLOW.fingerprint, false],
    ]);
    const { maintenance, left } = closeWindow(suppressionResult, 'm1', { now: addMs(NOW, 5_000), by: 'ana' });
    expect(left).toEqual([DOWN]);
    expect(maintenance).toMatchObject({ open: [], past: [{ id: 'm1', endedBy: 'ana', until: addMs(NOW, 5_000) }] });
    expect(closeWindow(maintenance, 'm1', { now: NOW }).left).toEqual([]);
  });

  it('blocks actions on its target only', () => {
    const dispatcherState = { ...createDispatcherState(1), maintenance: withWindow('tikv-2') };
    const requestLease = (target: string, at = NOW) =>
      grantLease(
        dispatcherState,
        { run: 'r', ticket: ticketId('tikv', 1), target, action: 'start-store', key: 'k', forMs: 1_000, rate: null },
        at,
      ).answer;
    expect(requestLease('tikv-2')).toEqual({
      granted: false,
      why: 'maintenance',
      reason: `maintenance m1 by ana until ${addMs(NOW, HOUR)}: kernel upgrade`,
    });
    expect(requestLease('tikv-3').granted).toBe(true);
    expect(requestLease('tikv-2', addMs(NOW, HOUR)).granted).toBe(true);
    expect(findActiveWindow(withWindow(null), 'anything', NOW)?.id).toBe('m1');
  });

  it('expires on time, and reports when the next window ends', () => {
    const maintenanceState = withWindow(
      'tikv-3',
      openWindow(NO_MAINTENANCE, { ...request('tikv-2'), forMs: 1_000 }, NOW).maintenance,
    );
    expect(getMsUntilNextWindowEnd(NO_MAINTENANCE, NOW)).toBeNull();
    expect(getMsUntilNextWindowEnd(maintenanceState, NOW)).toBe(1_000);
    expect(listExpiredWindows(maintenanceState, addMs(NOW, 999))).toEqual([]);
    expect(listExpiredWindows(maintenanceState, addMs(NOW, 1_000)).map(({ id }) => id)).toEqual(['m1']);
    expect(getMsUntilNextWindowEnd(maintenanceState, addMs(NOW, 2_000))).toBe(0);
  });

  it('is refused when the request is invalid', () => {
    const fault = (part: object) => validateMaintenanceRequest({ ...request('tikv-2'), ...part }, NO_MAINTENANCE);
    expect(fault({})).toBeNull();
    expect(fault({ forMs: 0 })).toBe('the duration must be positive');
    expect(fault({ forMs: Number.NaN })).toBe('the duration must be positive');
    expect(fault({ forMs: MAX_WINDOW_MS + 1 })).toBe('a maintenance window can last at most 7 days');
    expect(fault({ target: '' })).toBe('the target must be a name, or null for all targets');
    expect(fault({ target: undefined })).toBe('the target must be a name, or null for all targets');
    expect(fault({ reason: undefined })).toBe('expected {target, forMs, by, reason}');
    const full = Array.from({ length: 50 }).reduce<MaintenanceState>(
      (accumulated) => withWindow('tikv-2', accumulated),
      NO_MAINTENANCE,
    );
    expect(validateMaintenanceRequest(request('tikv-2'), full)).toBe(
      'the limit of 50 open maintenance windows has been reached',
    );
  });

  it('loses no violation: each is passed on for a ticket or recorded', () => {
    const target = fc.constantFrom('tikv-1', 'tikv-2', null);
    const seen = fc.record({ invariant: fc.constantFrom('a', 'b', 'c'), target, critical: fc.boolean() });
    fc.assert(
      fc.property(fc.array(target, { maxLength: 3 }), fc.array(fc.array(seen), { maxLength: 4 }), (windows, rounds) => {
        let maintenanceState = windows.reduce<MaintenanceState>((so_far, on) => withWindow(on, so_far), NO_MAINTENANCE);
        for (const round of rounds) {
          const active = round.map((v) => violation(v.invariant, v.target, v.critical ? 'critical' : 'high'));
          const held = suppressViolations(maintenanceState, report(active), noTargets);
          maintenanceState = held.maintenance;
          const kept = new Set(listRecordedViolations(maintenanceState).map(([fingerprint]) => fingerprint));
          for (const each of active) expect(held.report.active.includes(each) || kept.has(each.fingerprint)).toBe(true);
        }
      }),
    );
  });
});
