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
const buildRequest = (part: Partial<ApprovalRequest> = {}): ApprovalRequest => ({
  subject: 'tikv',
  environment: 'prod',
  autonomy: 'ask',
  ruling: 'needs-approval',
  steps: [step('restore')],
  ...part,
});
const buildContext = (part: Partial<ApprovalRequest> = {}, authority: Authority = TEAM): ApprovalContext => ({
  authority,
  matter: buildRequest(part),
  run: 'run-1',
  proposal: 'p',
  basisHash: 'b',
  now: instant(NOW),
});

const buildApproval = (by: string, part: Partial<ProposalResponse> = {}): Approval => ({
  proposal: proposalId('p'),
  answer: 'approve',
  by,
  note: 'go',
  basisHash: 'b',
  expiresAt: instant(NOW + 60_000),
  ...part,
});
const by = ({ person, key }: PersonWithKey, part: Partial<ProposalResponse> = {}): Approval =>
  signMessage({ run: 'run-1', answer: buildApproval(person.name, part), key });
const getResultCode = (weight: ReturnType<typeof validateApproval>) => (weight.ok ? 'counts' : weight.code);

describe('a request to amend a plan, lift a freeze or end maintenance', () => {
  const about: SignedRequestContext = {
    authority: TEAM,
    purpose: 'unfreeze',
    subject: 'tikv',
    run: 'tikv frozen then',
    now: instant(NOW),
  };
  const buildMessage = (by: string) => ({ by, expiresAt: instant(NOW + 60_000) });
  const signedBy = ({ person, key }: PersonWithKey, part: Partial<SignedRequestContext> = {}) =>
    signMessage({ purpose: about.purpose, run: about.run, ...part, answer: buildMessage(person.name), key });

  it.each([
    ['signed by a person with a role for the subject', signedBy(ANA), 'counts'],
    ['unsigned, regardless of who is named', buildMessage('ana'), 'MEDIC_DECIDE_UNSIGNED'],
    ['from a person with a role for other subjects', signedBy(OLE), 'MEDIC_DECIDE_NOT_ALLOWED'],
    ['from an unknown person', signedBy(createPersonWithKey('zoe', 'lead')), 'MEDIC_DECIDE_UNKNOWN_PERSON'],
    ["signed with another person's key", signedBy({ ...ANA, key: EVA.key }), 'MEDIC_DECIDE_FORGED'],
    ['signed for another freeze', signedBy(ANA, { run: 'tikv frozen later' }), 'MEDIC_DECIDE_FORGED'],
    ['signed for another purpose', signedBy(ANA, { purpose: 'end of maintenance' }), 'MEDIC_DECIDE_FORGED'],
    [
      'with a signature reused from an approval response',
      signMessage({ run: about.run, answer: buildMessage('ana'), key: ANA.key }),
      'MEDIC_DECIDE_FORGED',
    ],
    [
      'that has expired',
      signMessage({ ...about, answer: { by: 'ana', expiresAt: instant(NOW - 1) }, key: ANA.key }),
      'MEDIC_DECIDE_EXPIRED',
    ],
  ])('%s', (_, request, expected) => {
    expect(getResultCode(validateSignedRequest(about, request))).toBe(expected);
  });

  it('is accepted with or without a signature when medic.yaml lists no people', () => {
    for (const request of [buildMessage('ana'), signedBy(ANA)])
      expect(getResultCode(validateSignedRequest({ ...about, authority: EMPTY_AUTHORITY }, request))).toBe('counts');
  });
});

describe('an answer to an approval request', () => {
  it.each<[string, Approval, ApprovalContext, string]>([
    ['signed by a person whose role allows it', by(ANA), buildContext(), 'counts'],
    ['unsigned in the lab', buildApproval('ana'), buildContext({ environment: 'lab' }), 'counts'],
    ['unsigned outside the lab', buildApproval('ana'), buildContext(), 'MEDIC_DECIDE_UNSIGNED'],
    [
      'unsigned outside the lab, where medic.yaml allows it',
      buildApproval('ana'),
      buildContext({}, { ...TEAM, anonymous: { approve: ['start-store'], subjects: ['all'] } }),
      'counts',
    ],
    [
      'unsigned in the lab, where medic.yaml forbids it',
      buildApproval('ana'),
      buildContext({ environment: 'lab' }, { ...TEAM, anonymous: { approve: [], subjects: ['all'] } }),
      'MEDIC_DECIDE_UNSIGNED',
    ],
    [
      'unsigned in the lab, for an irreversible step',
      buildApproval('ana'),
      buildContext({ environment: 'lab', steps: [step('none'), step('irreversible')] }),
      'MEDIC_DECIDE_UNSIGNED',
    ],
    ['from an unknown person', by(createPersonWithKey('zoe', 'lead')), buildContext(), 'MEDIC_DECIDE_UNKNOWN_PERSON'],
    [
      'from an unknown person, even in the lab',
      by(createPersonWithKey('zoe')),
      buildContext({ environment: 'lab' }),
      'MEDIC_DECIDE_UNKNOWN_PERSON',
    ],
    ["signed with another person's key", by({ ...ANA, key: EVA.key }), buildContext(), 'MEDIC_DECIDE_FORGED'],
    ['with an empty signature', buildApproval('ana', { signature: '' }), buildContext(), 'MEDIC_DECIDE_FORGED'],
    ['signed for another run', by(ANA), { ...buildContext(), run: 'run-2' }, 'MEDIC_DECIDE_FORGED'],
    ['for another proposal', by(ANA, { proposal: proposalId('q') }), buildContext(), 'MEDIC_DECIDE_STALE'],
    ['based on different approval facts', by(ANA, { basisHash: 'c' }), buildContext(), 'MEDIC_DECIDE_STALE'],
    ['from a person with a role for other subjects', by(OLE), buildContext(), 'MEDIC_DECIDE_NOT_ALLOWED'],
    [
      'from a person with a role for other steps',
      by(ANA),
      buildContext({ steps: [step('irreversible')] }),
      'MEDIC_DECIDE_NOT_ALLOWED',
    ],
    ['that has expired', by(ANA, { expiresAt: instant(NOW) }), buildContext(), 'MEDIC_DECIDE_EXPIRED'],
    ['without an expiry time', by(ANA, { expiresAt: undefined }), buildContext(), 'MEDIC_DECIDE_EXPIRED'],
    [
      'valid for longer than a day',
      by(ANA, { expiresAt: instant(NOW + 25 * 3_600_000) }),
      buildContext(),
      'MEDIC_DECIDE_EXPIRED',
    ],
    ['for a subject in observe mode', by(EVA), buildContext({ autonomy: 'observe' }), 'MEDIC_POLICY_OBSERVE'],
    [
      'that denies the request, from any caller',
      buildApproval('anybody', { answer: 'deny' }),
      buildContext({ autonomy: 'observe' }),
      'counts',
    ],
    [
      "that denies the request in another person's name",
      by({ ...ANA, key: EVA.key }, { answer: 'deny' }),
      buildContext(),
      'MEDIC_DECIDE_FORGED',
    ],
  ])('%s', (_, answer, on, code) => {
    expect(getResultCode(validateApproval(on, answer))).toBe(code);
  });

  it('is rejected with a reason that names the requested action', () => {
    expect(
      validateApproval(buildContext({ steps: [step('restore'), step('irreversible', null)] }), buildApproval('ana')),
    ).toEqual({
      ok: false,
      code: 'MEDIC_DECIDE_UNSIGNED',
      reason:
        'environment prod requires a signed approval for start-store, a custom command on tikv: step 2 cannot be rolled back, so two people must approve',
    });
    expect(validateApproval(buildContext(), by(OLE))).toMatchObject({
      reason: 'ole has no role that can approve start-store on tikv',
    });
  });
});

describe('approvals', () => {
  const final = buildContext({ steps: [step('irreversible')] });
  const doubtful = buildContext({ ruling: 'unproven' });

  it('are needed from two different people for an irreversible or unproven step', () => {
    for (const on of [final, doubtful]) {
      const twice = listValidApprovals(on, [by(EVA), by(EVA, { note: 'again' })]);
      expect([twice.length, twice[0]?.note, hasEnoughApprovals(on, twice)]).toEqual([1, 'again', false]);
      const both = listValidApprovals(on, [by(EVA), by(BEN)]);
      expect([both.length, hasEnoughApprovals(on, both)]).toEqual([2, true]);
      expect(listValidApprovals(on, [by(EVA), buildApproval('ben'), by(ANA), by(OLE)])).toHaveLength(1);
    }
  });

  it('cannot authorize a step that is both unproven and irreversible', () => {
    const both = { ruling: 'unproven', steps: [step('irreversible')] } as const;
    expect(getApprovalRequirement(TEAM, buildRequest(both))).toEqual({ people: 2, unsigned: false, who: [] });
    expect(listValidApprovals(buildContext(both), [by(EVA), by(BEN)])).toEqual([]);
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
        fc.string().map((name) => buildApproval(name)),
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
    const describeRequirement = (part: Partial<ApprovalRequest>, authority = TEAM) => {
      const need = getApprovalRequirement(authority, buildRequest(part));
      return [describeRequiredApprovers(need), hasEnoughApprovers(need)];
    };
    expect(describeRequirement({})).toEqual(['one person of ana, eva, ben', true]);
    expect(describeRequirement({ steps: [step('irreversible')] })).toEqual(['two people of eva, ben', true]);
    expect(describeRequirement({ environment: 'lab' })).toEqual(['anyone, no signature needed', true]);
    expect(describeRequirement({}, EMPTY_AUTHORITY)).toEqual([
      'one person, but medic.yaml lists no eligible approver',
      false,
    ]);
    expect(describeRequirement({ ruling: 'unproven' }, buildAuthority([EVA]))).toEqual([
      'two people, but medic.yaml lists only eva',
      false,
    ]);
    expect(describeRequirement({ autonomy: 'observe' })).toEqual([
      'one person, but medic.yaml lists no eligible approver',
      false,
    ]);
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
