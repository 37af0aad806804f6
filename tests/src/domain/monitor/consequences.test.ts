import { describe, expect, it } from '@jest/globals';
import { instant } from '../../../../src/domain/ids.js';
import { groupByCause, limitFindings, linkConsequences } from '../../../../src/domain/monitor/consequences.js';
import type { Violation } from '../../../../src/domain/monitor/violation.js';
import { violation } from '../../../workflows/ticket-double.js';

const CHECKS = [
  { name: 'gc', explains: ['disk'] },
  { name: 'disk', explains: ['peers'] },
  { name: 'hen', explains: ['egg'] },
  { name: 'egg', explains: ['hen'] },
];
const listCauses = (...violations: Violation[]) => linkConsequences(violations, CHECKS).map(({ causedBy }) => causedBy);

describe('linking consequences', () => {
  it('links a violation to consequences on the same node and on the cluster, but not on another node', () => {
    const cause = violation('disk', 'a');
    expect(listCauses(cause, violation('peers', 'a'), violation('peers', null), violation('peers', 'b'))).toEqual([
      undefined,
      cause.fingerprint,
      cause.fingerprint,
      undefined,
    ]);
  });

  it('does not blame an outage of the cluster on a minor problem of one node', () => {
    const outage: Violation = { ...violation('peers', null), severity: 'critical' };
    expect(listCauses({ ...violation('disk', 'a'), severity: 'medium' }, outage)).toEqual([undefined, undefined]);
  });

  it('follows a chain of consequences to its root cause', () => {
    const cause = violation('gc', 'cluster');
    expect(listCauses(violation('peers', 'a'), violation('disk', 'a'), cause)).toEqual([
      cause.fingerprint,
      cause.fingerprint,
      undefined,
    ]);
  });

  it('takes the more severe of two checks that explain each other as the cause', () => {
    const cause: Violation = { ...violation('egg'), severity: 'critical' };
    expect(listCauses(violation('hen'), cause)).toEqual([cause.fingerprint, undefined]);
  });

  it('links a failure to the violations of every node that it involves', () => {
    const cause = { ...violation('majority', 'a'), involves: ['b'] };
    expect(listCauses(cause, violation('up', 'b'), violation('up', 'c'))).toEqual([
      undefined,
      cause.fingerprint,
      undefined,
    ]);
  });
});

describe('a violation whose possible cause has no data yet', () => {
  it.each([
    ['medium', 15, 0],
    ['medium', 90, 1],
    ['high', 15, 1],
  ] as const)('of %s severity, after %d s, is reported %d times', (severity, seconds, count) => {
    const disk = { ...violation('disk'), severity };
    const { active, suspect } = groupByCause(
      { active: [disk], suspect: [], judged: [] },
      {
        subject: 'tikv',
        at: instant(Date.parse(disk.since) + seconds * 1000),
        sampleMs: 5_000,
        definitions: CHECKS,
        checks: [{ invariant: 'gc', known: false, broken: [], waiting: ['cluster'] }],
      },
    );
    expect([active.length, suspect.length]).toEqual([count, 1 - count]);
  });
});

describe('an outage of many nodes', () => {
  const report = (nodes: number) => {
    const active = [...Array.from({ length: nodes }, (_, at) => violation('disk', `n${at}`)), violation('gc', 'n0')];
    return limitFindings({ active, suspect: [], judged: ['disk'] }, ({ target }) => target === 'n999');
  };

  it('reports 100 alike failures, those already reported among them, and holds the others as suspects', () => {
    const { active, suspect, judged } = report(1_000);
    expect([active.length, suspect.length, judged]).toEqual([101, 900, ['disk']]);
    expect(active.slice(-2)).toMatchObject([{ target: 'n999' }, { invariant: 'gc' }]);
  });

  it('clears nothing while there are too many suspects to list', () => {
    const { suspect, judged } = report(30_000);
    expect([suspect.length, judged]).toEqual([5_000, []]);
  });
});
