import { generateKeyPairSync } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import type { ProposalResponse } from '../../../src/domain/approval/approval.js';
import { proposalId } from '../../../src/domain/ids.js';
import { formatPublicKey, isSignedBy, signMessage } from '../../../src/policy/signature.js';

const { privateKey } = generateKeyPairSync('ed25519');
const key = formatPublicKey(privateKey);
const otherKey = formatPublicKey(generateKeyPairSync('ed25519').privateKey);

const answers: fc.Arbitrary<ProposalResponse & { steps: string[] }> = fc.record({
  proposal: fc.uuid().map(proposalId),
  answer: fc.constantFrom('approve', 'deny', 'amend'),
  by: fc.string(),
  note: fc.string({ unit: 'binary' }),
  basisHash: fc.string(),
  expiresAt: fc.date({ noInvalidDate: true }).map((date) => date.toISOString()),
  // This field stands for any field that a later version may add to an approver's answer.
  steps: fc.array(fc.string()),
});

describe('a signature', () => {
  it('is valid for its answer and run, regardless of field order', () => {
    fc.assert(
      fc.property(answers, fc.uuid(), (answer, run) => {
        const signedMessage = signMessage({ run, answer, key: privateKey });
        const turned = Object.fromEntries(Object.entries(signedMessage).reverse()) as unknown as ProposalResponse;
        expect(isSignedBy({ run, answer: JSON.parse(JSON.stringify(turned)), key })).toBe(true);
      }),
    );
  });

  it('is invalid when any field is changed or missing', () => {
    const parts = ['proposal', 'answer', 'by', 'note', 'basisHash', 'expiresAt', 'steps'] as const;
    fc.assert(
      fc.property(answers, fc.uuid(), fc.constantFrom(...parts), fc.string(), (answer, run, part, other) => {
        fc.pre(other !== answer[part]);
        const signedMessage = signMessage({ run, answer, key: privateKey });
        expect(isSignedBy({ run, answer: { ...signedMessage, [part]: other }, key })).toBe(false);
        expect(isSignedBy({ run, answer: { ...signedMessage, [part]: undefined }, key })).toBe(false);
      }),
    );
  });

  it('is invalid for another run, another key or an unsigned extra field', () => {
    fc.assert(
      fc.property(answers, fc.uuid(), fc.uuid(), (answer, run, other) => {
        fc.pre(run !== other);
        const signedMessage = signMessage({ run, answer, key: privateKey });
        expect(isSignedBy({ run: other, answer: signedMessage, key })).toBe(false);
        expect(isSignedBy({ run, answer: signedMessage, key: otherKey })).toBe(false);
        expect(isSignedBy({ run, answer: { ...signedMessage, more: 1 } as ProposalResponse, key })).toBe(false);
      }),
    );
  });

  it('has exactly one valid encoding, and is rejected without an exception when malformed', () => {
    const answer: ProposalResponse = {
      proposal: proposalId('p'),
      answer: 'approve',
      by: 'ana',
      note: '',
      basisHash: 'b',
    };
    const signedMessage = signMessage({ run: 'r', answer, key: privateKey });
    const text = signedMessage.signature ?? '';
    const last = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
    const twin = text.slice(0, -1) + last[last.indexOf(text.at(-1) ?? '') + 1];
    expect(Buffer.from(twin, 'base64url')).toEqual(Buffer.from(text, 'base64url'));
    for (const signature of [twin, `${text}=`, `${text} `, text.slice(1), '', 'x'.repeat(86), undefined])
      expect([signature, isSignedBy({ run: 'r', answer: { ...signedMessage, signature }, key })]).toEqual([
        signature,
        false,
      ]);
    expect(isSignedBy({ run: 'r', answer: signedMessage, key: 'ed25519:short' })).toBe(false);
    expect(isSignedBy({ run: 'r', answer: signedMessage, key })).toBe(true);
  });
});
