import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import type { Approval, ProposalResponse } from '../../../src/domain/approval/approval.js';
import { describeRequiredApprovers, hasEnoughApprovers } from '../../../src/domain/approval/approval.js';
import type { Inverse } from '../../../src/domain/approval/proposal.js';
import { instant, proposalId } from '../../../src/domain/ids.js';
import {
  type ApprovalRequest,
  type Authority,
  EMPTY_AUTHORITY,
  getApprovalRequirement,
} from '../../../src/policy/authority.js';
import { AUTONOMY, getEffectiveAutonomy } from '../../../src/policy/policy-file.js';
import { signMessage } from '../../../src/policy/signature.js';
import {
  type ApprovalContext,
  hasEnoughApprovals,
  listValidApprovals,
  type SignedRequestContext,
  validateApproval,
  validateSignedRequest,
} from '../../../src/policy/validate-approval.js';
import { buildAuthority, createPersonWithKey, type PersonWithKey } from './people.js';

const NOW = Date.parse('2026-01-02T03:00:00.000Z');
const ANA = createPersonWithKey('ana', 'oncall');
const EVA = createPersonWithKey('eva', 'lead');
const BEN = createPersonWithKey('ben', 'oncall', 'lead');
const OLE = createPersonWithKey('ole', 'other');
const TEAM = buildAuthority([ANA, EVA, BEN, OLE]);

const step = (kind: Inverse['kind'], action: string | null = 'start-store') => ({
  action,
  inverse: { kind, why: '', describe: '', call: { kind: 'shell', host: 'h', command: 'c' } } as Inverse,
});
const matter = (part: Partial<ApprovalRequest> = {}): ApprovalRequest => ({
  subject: 'tikv',
  environment: 'prod',
  autonomy: 'ask',
  ruling: 'needs-approval',
  steps: [step('restore')],
  ...part,
});
const scales = (part: Partial<ApprovalRequest> = {}, authority: Authority = TEAM): ApprovalContext => ({
  authority,
  matter: matter(part),
  run: 'run-1',
  proposal: 'p',
  basisHash: 'b',
  now: instant(NOW),
});

const yes = (by: string, part: Partial<ProposalResponse> = {}): Approval => ({
  proposal: proposalId('p'),
  answer: 'approve',
  by,
  note: 'go',
  basisHash: 'b',
  expiresAt: instant(NOW + 60_000),
  ...part,
});
const by = ({ person, key }: PersonWithKey, part: Partial<ProposalResponse> = {}): Approval =>
  signMessage({ run: 'run-1', answer: yes(person.name, part), key });
const codeOf = (weight: ReturnType<typeof validateApproval>) => (weight.ok ? 'counts' : weight.code);

describe('a request to amend a plan, lift a freeze or end maintenance', () => {
  const about: SignedRequestContext = {
    authority: TEAM,
    purpose: 'unfreeze',
    subject: 'tikv',
    run: 'tikv frozen then',
    now: instant(NOW),
  };
  const said = (by: string) => ({ by, expiresAt: instant(NOW + 60_000) });
  const signedBy = ({ person, key }: PersonWithKey, part: Partial<SignedRequestContext> = {}) =>
    signMessage({ purpose: about.purpose, run: about.run, ...part, answer: said(person.name), key });

  it.each([
    ['signed by a person with a role for the subject', signedBy(ANA), 'counts'],
    ['unsigned, regardless of who is named', said('ana'), 'MEDIC_DECIDE_UNSIGNED'],
    ['from a person with a role for other subjects', signedBy(OLE), 'MEDIC_DECIDE_NOT_ALLOWED'],
    ['from an unknown person', signedBy(createPersonWithKey('zoe', 'lead')), 'MEDIC_DECIDE_UNKNOWN_PERSON'],
    ["signed with another person's key", signedBy({ ...ANA, key: EVA.key }), 'MEDIC_DECIDE_FORGED'],
    ['signed for another freeze', signedBy(ANA, { run: 'tikv frozen later' }), 'MEDIC_DECIDE_FORGED'],
    ['signed for another purpose', signedBy(ANA, { purpose: 'end of maintenance' }), 'MEDIC_DECIDE_FORGED'],
    [
      'with a signature reused from an approval response',
      signMessage({ run: about.run, answer: said('ana'), key: ANA.key }),
      'MEDIC_DECIDE_FORGED',
    ],
    [
      'that has expired',
      signMessage({ ...about, answer: { by: 'ana', expiresAt: instant(NOW - 1) }, key: ANA.key }),
      'MEDIC_DECIDE_EXPIRED',
    ],
  ])('%s', (_, request, expected) => {
    expect(codeOf(validateSignedRequest(about, request))).toBe(expected);
  });

  it('is accepted with or without a signature when medic.yaml lists no people', () => {
    for (const request of [said('ana'), signedBy(ANA)])
      expect(codeOf(validateSignedRequest({ ...about, authority: EMPTY_AUTHORITY }, request))).toBe('counts');
  });
});

describe('an answer to an approval request', () => {
  it.each<[string, Approval, ApprovalContext, string]>([
    ['signed by a person whose role allows it', by(ANA), scales(), 'counts'],
    ['unsigned in the lab', yes('ana'), scales({ environment: 'lab' }), 'counts'],
    ['unsigned outside the lab', yes('ana'), scales(), 'MEDIC_DECIDE_UNSIGNED'],
    [
      'unsigned outside the lab, where medic.yaml allows it',
      yes('ana'),
      scales({}, { ...TEAM, anonymous: { approve: ['start-store'], subjects: ['all'] } }),
      'counts',
    ],
    [
      'unsigned in the lab, where medic.yaml forbids it',
      yes('ana'),
      scales({ environment: 'lab' }, { ...TEAM, anonymous: { approve: [], subjects: ['all'] } }),
      'MEDIC_DECIDE_UNSIGNED',
    ],
    [
      'unsigned in the lab, for an irreversible step',
      yes('ana'),
      scales({ environment: 'lab', steps: [step('none'), step('irreversible')] }),
      'MEDIC_DECIDE_UNSIGNED',
    ],
    ['from an unknown person', by(createPersonWithKey('zoe', 'lead')), scales(), 'MEDIC_DECIDE_UNKNOWN_PERSON'],
    [
      'from an unknown person, even in the lab',
      by(createPersonWithKey('zoe')),
      scales({ environment: 'lab' }),
      'MEDIC_DECIDE_UNKNOWN_PERSON',
    ],
    ["signed with another person's key", by({ ...ANA, key: EVA.key }), scales(), 'MEDIC_DECIDE_FORGED'],
    ['with an empty signature', yes('ana', { signature: '' }), scales(), 'MEDIC_DECIDE_FORGED'],
    ['signed for another run', by(ANA), { ...scales(), run: 'run-2' }, 'MEDIC_DECIDE_FORGED'],
    ['for another proposal', by(ANA, { proposal: proposalId('q') }), scales(), 'MEDIC_DECIDE_STALE'],
    ['based on different approval facts', by(ANA, { basisHash: 'c' }), scales(), 'MEDIC_DECIDE_STALE'],
    ['from a person with a role for other subjects', by(OLE), scales(), 'MEDIC_DECIDE_NOT_ALLOWED'],
    [
      'from a person with a role for other steps',
      by(ANA),
      scales({ steps: [step('irreversible')] }),
      'MEDIC_DECIDE_NOT_ALLOWED',
    ],
    ['that has expired', by(ANA, { expiresAt: instant(NOW) }), scales(), 'MEDIC_DECIDE_EXPIRED'],
    ['without an expiry time', by(ANA, { expiresAt: undefined }), scales(), 'MEDIC_DECIDE_EXPIRED'],
    [
      'valid for longer than a day',
      by(ANA, { expiresAt: instant(NOW + 25 * 3_600_000) }),
      scales(),
      'MEDIC_DECIDE_EXPIRED',
    ],
    ['for a subject in observe mode', by(EVA), scales({ autonomy: 'observe' }), 'MEDIC_POLICY_OBSERVE'],
    [
      'that denies the request, from any caller',
      yes('anybody', { answer: 'deny' }),
      scales({ autonomy: 'observe' }),
      'counts',
    ],
    [
      "that denies the request in another person's name",
      by({ ...ANA, key: EVA.key }, { answer: 'deny' }),
      scales(),
      'MEDIC_DECIDE_FORGED',
    ],
  ])('%s', (_, answer, on, code) => {
    expect(codeOf(validateApproval(on, answer))).toBe(code);
  });

  it('is rejected with a reason that names the requested action', () => {
    expect(validateApproval(scales({ steps: [step('restore'), step('irreversible', null)] }), yes('ana'))).toEqual({
      ok: false,
      code: 'MEDIC_DECIDE_UNSIGNED',
      reason:
        'environment prod requires a signed approval for start-store, a custom command on tikv: step 2 cannot be rolled back, so two people must approve',
    });
    expect(validateApproval(scales(), by(OLE))).toMatchObject({
      reason: 'ole has no role that can approve start-store on tikv',
    });
  });
});

describe('approvals', () => {
  const final = scales({ steps: [step('irreversible')] });
  const doubtful = scales({ ruling: 'unproven' });

  it('are needed from two different people for an irreversible or unproven step', () => {
    for (const on of [final, doubtful]) {
      const twice = listValidApprovals(on, [by(EVA), by(EVA, { note: 'again' })]);
      expect([twice.length, twice[0]?.note, hasEnoughApprovals(on, twice)]).toEqual([1, 'again', false]);
      const both = listValidApprovals(on, [by(EVA), by(BEN)]);
      expect([both.length, hasEnoughApprovals(on, both)]).toEqual([2, true]);
      expect(listValidApprovals(on, [by(EVA), yes('ben'), by(ANA), by(OLE)])).toHaveLength(1);
    }
  });

  it('cannot authorize a step that is both unproven and irreversible', () => {
    const both = { ruling: 'unproven', steps: [step('irreversible')] } as const;
    expect(getApprovalRequirement(TEAM, matter(both))).toEqual({ people: 2, unsigned: false, who: [] });
    expect(listValidApprovals(scales(both), [by(EVA), by(BEN)])).toEqual([]);
  });

  it("lapse when they expire or the approver's key is removed", () => {
    const given = [by(EVA, { expiresAt: instant(NOW + 1_000) }), by(BEN)];
    expect(listValidApprovals({ ...final, now: instant(NOW + 1_000) }, given).map((a) => a.by)).toEqual(['ben']);
    const without = buildAuthority([ANA, BEN]);
    expect(listValidApprovals({ ...final, authority: without }, given).map((a) => a.by)).toEqual(['ben']);
  });

  it('from one person never satisfy a two-person requirement, however they are varied or repeated', () => {
    const one = fc.array(
      fc.oneof(
        fc.constant(by(EVA)),
        fc.string().map((note) => by(EVA, { note })),
        fc.string().map((name) => yes(name)),
        fc.string().map((name) => ({ ...by(EVA), by: name })),
        fc.constant(by({ person: BEN.person, key: EVA.key })),
      ),
      { maxLength: 12 },
    );
    fc.assert(
      fc.property(one, fc.constantFrom(final, doubtful), (given, on) => {
        expect(hasEnoughApprovals(on, listValidApprovals(on, given))).toBe(false);
      }),
    );
  });
});

describe('the approval requirement', () => {
  it('is described in words, along with whether it can be met', () => {
    const told = (part: Partial<ApprovalRequest>, authority = TEAM) => {
      const need = getApprovalRequirement(authority, matter(part));
      return [describeRequiredApprovers(need), hasEnoughApprovers(need)];
    };
    expect(told({})).toEqual(['one person of ana, eva, ben', true]);
    expect(told({ steps: [step('irreversible')] })).toEqual(['two people of eva, ben', true]);
    expect(told({ environment: 'lab' })).toEqual(['anyone, no signature needed', true]);
    expect(told({}, EMPTY_AUTHORITY)).toEqual(['one person, but medic.yaml lists no eligible approver', false]);
    expect(told({ ruling: 'unproven' }, buildAuthority([EVA]))).toEqual([
      'two people, but medic.yaml lists only eva',
      false,
    ]);
    expect(told({ autonomy: 'observe' })).toEqual(['one person, but medic.yaml lists no eligible approver', false]);
  });
});

describe('the autonomy of a subject', () => {
  it('can be lowered by medic.yaml but never raised', () => {
    const grid = AUTONOMY.map((granted) => AUTONOMY.map((wished) => getEffectiveAutonomy(granted, wished)));
    expect(grid).toEqual([
      ['observe', 'observe', 'observe'],
      ['observe', 'ask', 'ask'],
      ['observe', 'ask', 'playbooks'],
    ]);
    expect(getEffectiveAutonomy('playbooks', undefined)).toBe('playbooks');
  });
});
