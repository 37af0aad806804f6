import { describe, expect, it } from '@jest/globals';
import { showsEffectAtOnce } from '../../../../src/domain/diagnosis/probe.js';
import {
  isCheckSettled,
  isFailureSettled,
  isProbeSettled,
  judgeFailedRepair,
  type RepairFacts,
} from '../../../../src/domain/ticket/failed-repair.js';
import type { VerificationSample } from '../../../../src/domain/ticket/verification.js';
import { goodSample, violation } from '../../../workflows/ticket-double.js';

const SYMPTOM = violation('can-save', 'db-1');
const CRASH = violation('responds', 'db-1');
const ELSEWHERE = violation('responds', 'db-2');

const EDIT: RepairFacts = {
  target: 'db-1',
  before: [SYMPTOM.fingerprint],
  hasProbe: true,
  isTyped: true,
  hasRestarted: false,
};
const RESTART = { ...EDIT, hasRestarted: true };
const ACTION = { ...EDIT, hasProbe: false, isTyped: false };

const healthy = goodSample();
const failing = (violations: readonly { fingerprint: string }[], part: Partial<VerificationSample> = {}) => ({
  ...healthy,
  healthy: 'no' as const,
  broken: violations.map(({ fingerprint }) => fingerprint),
  ...part,
});

describe('a repair whose verification failed', () => {
  it.each([
    ['a crash follows a recovery', EDIT, [healthy, failing([CRASH])]],
    ['a crash comes before the first sample', EDIT, [failing([CRASH])]],
    ['a crash makes the probe unreadable', RESTART, [healthy, failing([CRASH], { causeGone: 'unknown' })]],
    ['a crash fails the built-in test of the cause', EDIT, [failing([CRASH], { causeGone: 'no', isProbeClear: true })]],
    ['a crash brings the first symptom back too', EDIT, [healthy, failing([SYMPTOM, CRASH])]],
    ['a second fault comes before the symptom has cleared', EDIT, [failing([SYMPTOM]), failing([SYMPTOM, CRASH])]],
    ['ending a process uncovers a second fault', { ...EDIT, isFinal: true }, [failing([SYMPTOM, CRASH])]],
    ['another node fails during a restart', RESTART, [failing([ELSEWHERE])]],
    ['another node fails while this one catches up', ACTION, [failing([SYMPTOM, ELSEWHERE])]],
  ])('stays in place if %s', (_, repair, samples) => {
    expect(judgeFailedRepair(repair, samples)).toBe('new-failure');
  });

  it.each([
    ['the cause remains', EDIT, [failing([CRASH], { causeGone: 'no' })]],
    ['the cause was never seen gone', ACTION, [failing([CRASH], { causeGone: 'unknown' })]],
    ['it began with the repair, which left the symptom unchanged', EDIT, [failing([SYMPTOM, CRASH])]],
    ['the node never came back from its restart', RESTART, [failing([CRASH]), failing([CRASH])]],
  ])('is harmful if something new fails and %s', (_, repair, samples) => {
    expect(judgeFailedRepair(repair, samples)).toBe('harmful');
  });

  it.each([
    ['helped', 'the symptom returns for another reason', RESTART, [healthy, failing([SYMPTOM])]],
    ['ineffective', 'neither the cause nor the symptom changes', EDIT, [failing([SYMPTOM], { causeGone: 'no' })]],
    ['symptom-remains', 'the cause is gone, and the symptom never changes', EDIT, [failing([SYMPTOM])]],
    [
      'symptom-remains',
      'the same fault spreads to another check',
      RESTART,
      [failing([SYMPTOM]), failing([SYMPTOM, CRASH], { consequences: [CRASH.fingerprint] })],
    ],
    ['ineffective', 'a node stays down through its restart', RESTART, [failing([SYMPTOM]), failing([SYMPTOM, CRASH])]],
    ['ineffective', 'the cause returns', EDIT, [healthy, failing([SYMPTOM], { causeGone: 'no' })]],
    ['not-better', 'a started process dies again', ACTION, [healthy, failing([SYMPTOM], { causeGone: 'no' })]],
  ])('counts as %s if %s', (outcome, _, repair, samples) => {
    expect(judgeFailedRepair(repair, samples)).toBe(outcome);
  });
});

describe('verification before its deadline', () => {
  const unreported = { violations: [SYMPTOM] };
  const reported = { violations: [SYMPTOM, CRASH], symptomLog: { handled: {}, unhandled: [CRASH], reopenCount: 0 } };
  const exited = (isNewStart: boolean, one = SYMPTOM) => failing([one], { exit: { isNewStart } });

  it.each([
    ['a restarted process has exited', ACTION, [exited(true), exited(true)], unreported],
    ['a process keeps exiting between samples', ACTION, [exited(true), failing([SYMPTOM]), exited(true)], unreported],
    ['a running process has died', EDIT, [exited(false, CRASH), exited(false, CRASH)], unreported],
    ['the monitor reports a new failure after a recovery', RESTART, [healthy, failing([CRASH])], reported],
    ['the monitor reports a new failure, and nothing was restarted', EDIT, [failing([CRASH])], reported],
  ])('ends if %s', (_, repair, samples, ticket) => {
    expect(isFailureSettled(repair, samples, ticket)).toBe(true);
  });

  it.each([
    ['only one sample shows an exit', ACTION, [exited(true)], unreported],
    ['a dead process has not been started yet', EDIT, [exited(false), exited(false)], unreported],
    ['a restarted node is still starting', RESTART, [failing([CRASH]), failing([CRASH])], reported],
    ['the symptom may yet clear and acquit the repair', EDIT, [failing([SYMPTOM, CRASH])], reported],
    ['a new failure may be a blip', EDIT, [healthy, failing([CRASH])], unreported],
    ['the new failure is over', EDIT, [healthy, failing([CRASH]), healthy], reported],
  ])('continues if %s', (_, repair, samples, ticket) => {
    expect(isFailureSettled(repair, samples, ticket)).toBe(false);
  });
});

describe('a probe that still shows the fault', () => {
  const fault = (outputSha256 = 'same', isWarmingUp = false) => ({ probeFault: { outputSha256, isWarmingUp } });
  const RULES = "sudo -n iptables-save -c | grep -E 'DROP|NFQUEUE'";

  it.each([
    ['reads firewall rules with counters', RULES, ACTION, (n: number) => fault(`${n}`), 10],
    ['gets the same answer from a program', 'redis-cli info', EDIT, () => fault(), 30],
    ['reads a file of a node that starts for a minute', 'cat /a', RESTART, (n: number) => n >= 12 && fault(), 70],
    ['follows a replica that catches up', 'redis-cli info', ACTION, (n: number) => fault(`${n}`), undefined],
    ['asks a node that is loading', 'test $(redis-cli ping) = PONG', ACTION, () => fault('same', true), undefined],
    ['reads a log that moves on', 'tail -n 20 /srv/app/error.log', EDIT, (n: number) => fault(`${n}`), undefined],
    ['reads a falling average', 'cat /sys/fs/cgroup/io.pressure', EDIT, (n: number) => fault(`${n}`), undefined],
    ['asks a restarted program', 'curl localhost', RESTART, () => fault(), undefined],
  ])('ends verification at the right second if it %s', (_, command, repair, getPart, second) => {
    const isProbeDirect = showsEffectAtOnce({ call: { kind: 'shell', host: 'h', command } });
    const samples = Array.from({ length: 36 }, (_, n) =>
      failing([SYMPTOM], { at: new Date(n * 5_000).toISOString(), ...getPart(n) }),
    );
    const last = samples.find((_, n) =>
      isProbeSettled({ ...repair, isProbeDirect }, samples.slice(0, n + 1), { sampleMs: 5_000, windowMs: 30_000 }),
    );
    expect(last && Date.parse(last.at) / 1_000).toBe(second);
  });
});

it.each([
  ['has not moved for half the deadline', ['1 of 2', '1 of 2', '1 of 2'], true],
  ['has not had that long', ['1 of 2', '1 of 2'], false],
  ['is moving', ['lag 9', 'lag 5', 'lag 5'], false],
])('decides whether to stop waiting for a check that %s', (_, reasons, isSettled) => {
  const samples = reasons.map((reason, at) => ({
    at: new Date(at * 45_000).toISOString(),
    causeGone: 'no',
    broken: ['f'],
    reason,
  }));
  expect(isCheckSettled('f', samples, { deadlineMs: 180_000 })).toBe(isSettled);
  expect(isCheckSettled('another', samples, { deadlineMs: 180_000 })).toBe(false);
});

describe('a correction that has not reached its node', () => {
  const stuck = failing([SYMPTOM], { causeGone: 'no', needsFurtherStep: true });

  it('ends the verification after three samples in a row', () => {
    const isSettled = (...samples: VerificationSample[]) => isFailureSettled(EDIT, samples, { violations: [SYMPTOM] });
    expect(isSettled(stuck, stuck)).toBe(false);
    expect(isSettled(stuck, failing([SYMPTOM]), stuck, stuck)).toBe(false);
    expect(isSettled(stuck, stuck, stuck)).toBe(true);
  });

  it.each([
    ['helped', [SYMPTOM]],
    ['helped', [SYMPTOM, CRASH]],
    ['harmful', [SYMPTOM, ELSEWHERE]],
  ])('stays in place unless another node has begun to fail (%s)', (outcome, violations) => {
    expect(judgeFailedRepair(EDIT, [{ ...stuck, broken: failing(violations).broken }])).toBe(outcome);
  });
});
