import { describe, expect, it } from '@jest/globals';
import type { Proposal } from '../../../src/domain/approval/proposal.js';
import type { Change } from '../../../src/domain/changes/change.js';
import type { PastProposal } from '../../../src/domain/diagnosis/reasoner-input.js';
import { compareWithRecovery } from '../../../src/domain/drift/agreement.js';
import type { Agreement, NodeRecovery } from '../../../src/domain/drift/recovery.js';
import { openTicket } from '../../../src/domain/ticket/ticket.js';
import { planRepeat } from '../../../src/drift/rules/repeat.js';
import { ticketInput } from '../../workflows/ticket-double.js';
import { editedFile, ownEvent, RULE, recoveredNode, SQUATTER } from './recovered-node.js';

const EDIT: Change = { kind: 'edit-file', path: '/etc/db.conf', edits: [{ old: 'limit 1', new: 'limit 100' }] };
const RESTART: Change = { kind: 'control-unit', operation: 'restart' };
const UNBLOCK: Change = { kind: 'network', table: 'iptables', operation: 'delete', entry: RULE.name };
const KILL: Change = { kind: 'signal-process', pid: 42, program: 'nc', signal: 'TERM' };
const RESTARTED = { restarts: [ownEvent('stop'), ownEvent('start')] };
const AUTOMATIC = { restarts: [{ ...ownEvent('restart'), isAutomatic: true }] };
const ELSEWHERE = { restarts: [{ ...ownEvent('restart'), unit: 'cron', isOwn: false }] };
const edited = (to = 'limit 100') => ({ differences: [editedFile('limit 1', to)], ...RESTARTED });
const SCALE: Change = { kind: 'scale', object: 'deployment/db', replicas: 3 };
const SCALE_SITE = { object: { name: 'deployment/db', uid: 'u' }, diff: ['spec.replicas', '- 0', '+ 3', 'a remark'] };
const patched = (healthy: string, name = 'deployment/db spec.replicas'): Partial<NodeRecovery> => ({
  node: 'deployment/db',
  host: null,
  members: ['db-1'],
  restarts: [ownEvent('start')],
  differences: [{ ...RULE, kind: 'object', name, current: '0', healthy }],
});

describe('the steps of an observed recovery', () => {
  it.each<[string, Partial<NodeRecovery>, Change[] | undefined]>([
    ['an edit and a restart', edited(), [EDIT, RESTART]],
    [
      'an edit and a reload',
      { ...edited(), restarts: [ownEvent('reload')] },
      [EDIT, { kind: 'run-operation', name: 'reload' }],
    ],
    ['an edit during a crash loop', { ...edited(), ...AUTOMATIC }, [EDIT, RESTART]],
    ['an edit during unrelated work', { ...edited(), ...ELSEWHERE }, [EDIT]],
    ['a deleted firewall rule', { differences: [RULE] }, [UNBLOCK]],
    ['a killed process', { ended: [SQUATTER, { ...SQUATTER, pid: 43, parent: 42 }] }, [KILL]],
    ['an automatic restart', AUTOMATIC, undefined],
    ['a changed Secret', patched('1', 'secret/db version'), undefined],
    ['a sudo command', { commands: [{ at: '', by: 'ana', command: '/usr/bin/fix' }] }, undefined],
    ['a new secret', edited('password [redacted]\0abcd'), undefined],
    ['a masked setting', { differences: [{ ...RULE, kind: 'setting', healthy: '[redacted]' }] }, undefined],
    ['a change that has no step', { differences: [RULE, { ...RULE, kind: 'account' }] }, undefined],
    ['80 changes', { differences: Array.from({ length: 80 }, (_, n) => ({ ...RULE, name: `rule ${n}` })) }, undefined],
  ])('are right for %s', (_, part, expected) => {
    expect(planRepeat('db', [recoveredNode(part)])?.map(({ change }) => change)).toEqual(expected);
  });

  it('edit a shared file once, and restart each node in its own service', () => {
    const nodes = [recoveredNode(edited()), recoveredNode({ ...edited(), service: 'web' })];
    expect(planRepeat('db', nodes)).toMatchObject([{ change: EDIT }, { change: RESTART }, { service: 'web' }]);
  });
});

describe('a plan that did not run', () => {
  function compare(plan: (Change | string)[], part: Partial<NodeRecovery>, past: Partial<PastProposal> = {}) {
    const { filing, admission } = ticketInput();
    const steps = plan.map((one) => ({
      target: 'db-1',
      ...(typeof one === 'string' ? { action: one } : { change: { change: one, ...(one === SCALE && SCALE_SITE) } }),
    }));
    const cause = { class: 'other', target: 'db-1' };
    return compareWithRecovery({
      ticket: {
        ...openTicket(filing, admission),
        subject: 'db',
        proposals: [{ number: 1, title: '', cause, ruling: null, end: 'not-run', note: '', ...past }],
        recovery: { at: '', nodes: [recoveredNode(part).recovery] },
      },
      trail: [{ seq: 1, at: '', type: 'proposed', proposal: { number: 1, steps } as unknown as Proposal }],
    });
  }

  it.each<[string, Agreement | undefined, (Change | string)[], Partial<NodeRecovery>]>([
    ['the same edit with a comment', 'same', [EDIT, RESTART], edited('# fixed\nlimit  100')],
    ['an edit to another value', 'partly', [EDIT, RESTART], edited('limit 150')],
    ['an edit of another setting', 'different', [EDIT], { differences: [editedFile('port 1', 'port 2')] }],
    ['an edit that also needed a restart', 'partly', [EDIT], edited()],
    ['an edit instead of a start', 'different', ['start-node'], edited()],
    ['a restart instead of an edit', 'different', [EDIT, RESTART], RESTARTED],
    ['the same scaling', 'same', [SCALE], patched('3')],
    ['scaling to another size', 'partly', [SCALE], patched('2')],
    ['a change to another object', 'different', [SCALE], patched('3', 'configmap/db data.a')],
    ['the same rollback', 'same', ['roll-back'], { ...patched('3'), restores: { 'roll-back': 'same' } }],
    ['the same start', 'same', ['start-store'], RESTARTED],
    ['the same resume', 'same', ['resume-process'], { resumed: [SQUATTER] }],
    ['the same firewall rule', 'same', [UNBLOCK], { differences: [RULE] }],
    ['the same process', 'same', [KILL, RESTART], { ended: [SQUATTER], ...AUTOMATIC }],
    ['unrelated work', undefined, ['start-node'], ELSEWHERE],
    ['the same restart of another unit', 'same', [{ ...RESTART, unit: 'cron.service' }], ELSEWHERE],
    ['a recovery by itself', undefined, ['start-node'], AUTOMATIC],
    ['a step that snapshots cannot show', undefined, ['fail-over'], RESTARTED],
    [
      'no edit, on a host without nft',
      'different',
      [EDIT],
      { ...RESTARTED, notChecked: [{ what: 'nftables', why: '' }] },
    ],
    ['an unread firewall', undefined, [UNBLOCK], { ...RESTARTED, notChecked: [{ what: 'iptables', why: '' }] }],
  ])('rates %s as %s', (...[, expected, plan, part]) => {
    expect(compare(plan, part)).toBe(expected);
  });

  it.each(['denied', 'expired', 'refused', null] as const)('is compared if it ended as %s', (end) => {
    expect(compare(['start-node'], RESTARTED, { end })).toBe('same');
  });

  it.each([{ end: 'ran' }, { by: 'ana' }] as const)('is not compared if it has %j', (past) => {
    expect(compare(['start-node'], RESTARTED, past)).toBeUndefined();
  });
});
