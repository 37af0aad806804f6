import type { KeyObject } from 'node:crypto';
import { SLACK_SIGNATURE_PREFIX, type UserMessage } from '../domain/approval/approval.js';
import { isSignedBy, type SigningInput, signMessage } from './signature.js';

/** The Slack member who sent a message, and the key with which Medic's Slack connector vouches for them. */
interface Attester<K> {
  readonly member: string;
  readonly key: K;
}

export function attestSlackMessage<S extends UserMessage>(
  signing: SigningInput<S>,
  { member, key }: Attester<KeyObject>,
): S {
  const { signature } = signMessage({ ...signing, answer: { ...signing.answer, slackMember: member }, key });
  return { ...signing.answer, signature: `${SLACK_SIGNATURE_PREFIX}${signature}` };
}

/** Checks whether the connector with this public key attested that `member` sent this exact message. */
export function isAttestedBySlack(signing: SigningInput, { member, key }: Attester<string>): boolean {
  const signature = signing.answer.signature?.slice(SLACK_SIGNATURE_PREFIX.length);
  const answer = { ...signing.answer, slackMember: member, signature };
  return isSignedBy({ ...signing, answer, key });
}
