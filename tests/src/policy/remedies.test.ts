import { describe, expect, it } from '@jest/globals';
import { getKindRules } from '../../../src/changes/effects.js';
import { buildHostStep } from '../../../src/changes/step.js';
import type { Step } from '../../../src/domain/approval/proposal.js';
import type { HostChange } from '../../../src/domain/changes/prepared.js';
import { evaluateStepPolicy } from '../../../src/policy/evaluate.js';
import { buildHostFaultClassifiers } from '../../../subjects/shared/host-diagnostics/classifiers.js';
import { cluster, member, NOW } from './cluster.js';
import { RULES } from './rules.js';

const SITE = { host: 'pd-host', sudo: true, folder: 'changes/1', dataDirs: [], hasUnknownData: false };
const CUT_OFF = cluster([member('tikv-2', 'unknown', 'Disconnected')]);
const MEASURED = { verdict: 'yes', reason: 'measured' };

/** Evaluates a step on a PD host while the store that it should repair is cut off. */
const evaluate = (step: Step, over = {}) =>
  evaluateStepPolicy({
    step,
    quorum: CUT_OFF,
    phase: 'proposing',
    cause: { class: 'other', target: 'tikv-2' },
    scope: { agent: 'agent', actions: [] },
    autonomy: 'ask',
    policy: { version: 1, environment: 'lab', autonomy: 'ask', preApproved: [] },
    rules: {
      ...RULES,
      commandClassifiers: buildHostFaultClassifiers(() => [{ node: 'pd-0', host: 'pd-host', name: 'pd' }]),
    },
    precondition: null,
    changeFacts: { kind: step.change && getKindRules(step.change), isDerived: true, neighbours: ['pd-0'] },
    recentActs: 0,
    askFirst: null,
    now: NOW,
    maxStateAgeMs: 5_000,
    targetFacts: [],
    ...over,
  }).ruling.kind;

const change = (one: HostChange): Step => buildHostStep({ change: one, site: SITE, before: 'x' }, 'pd-0', []);
const command = (text: string, action: string | null = null): Step => ({
  describe: text,
  action,
  target: 'pd-0',
  call: { kind: 'shell', host: 'pd-host', command: text },
  inverse: { kind: 'none', why: '' },
  timeoutMs: 1,
});

describe("a step on another member's host while a member is down", () => {
  it('may delete a rule that drops packets, but not add one', () => {
    expect(evaluate(command('iptables -D INPUT -s 10.0.1.4 -j DROP'))).toBe('needs-approval');
    expect(evaluate(command('iptables -I INPUT -s 10.0.1.4 -j DROP'))).toBe('forbidden');
  });

  it('may delete a rule by its number only if that rule is measured to block traffic', () => {
    const step = command('nft delete rule inet fw in handle 2', 'delete-filter-rule');
    expect(evaluate(step, { precondition: MEASURED, removesBlock: true })).toBe('needs-approval');
    expect(evaluate(step, { precondition: MEASURED, removesBlock: false })).toBe('forbidden');
  });

  it.each([
    [['tikv-2'], 'needs-approval'],
    [['tikv-2', 'tikv-3'], 'forbidden'],
    [[], 'forbidden'],
  ])('that deletes the address of %j from a firewall set is %s', (unlisted, kind) => {
    const step = change({ kind: 'network', table: 'ipset', operation: 'delete', entry: 'guard 10.0.1.4' });
    expect(
      evaluate(step, {
        changeFacts: {
          kind: step.change && getKindRules(step.change),
          isDerived: true,
          neighbours: ['pd-0'],
          unlisted,
        },
      }),
    ).toBe(kind);
  });

  it("may be a playbook's if it removes a block or restores a healthy value", () => {
    const named = (step: Step, more = {}) =>
      evaluate({ ...step, action: 'playbook/1', change: { ...step.change, ...more } }, { precondition: MEASURED });
    const rule = (target: string) =>
      change({ kind: 'network', table: 'iptables', operation: 'delete', entry: `-t filter -A INPUT -j ${target}` });
    const chmod = change({ kind: 'set-mode', path: '/etc/pd.toml', mode: '0644' });
    expect([named(rule('DROP')), named(chmod, { isRestore: true })]).toEqual(['needs-approval', 'needs-approval']);
    expect([named(rule('admitted')), named(rule('ACCEPT')), named(chmod)]).toEqual(Array(3).fill('forbidden'));
  });
});
