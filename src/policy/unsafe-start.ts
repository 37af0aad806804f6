import type { PolicyDecision } from '../domain/approval/proposal.js';
import type { PreparedChange } from '../domain/changes/prepared.js';
import type { Target } from '../domain/ids.js';
import type { Influence } from './classifier.js';
import type { Classification, ClassifiedPart } from './classify.js';
import type { Member, QuorumState } from './quorum-state.js';

/**
 * The verbs with which service managers and servers' own tools bring a process back. They only ever make a decision
 * stricter: a command that uses another word is still covered by `checkPossibleStart`.
 */
const START_WORD = /(?<![\w./])(re)?start(?![\w./])|\benable\b.* --now\b| --now enable\b|\bcompose\b.* up\b/;
const RESUME_WORD = /\b((SIG)?CONT|unpause|thaw)\b/i;

/**
 * Forbids a command that starts, restarts or resumes a member for which that is unsafe.
 *
 * @param influence - Everything that the command may affect, including the members on its host if its effect is unknown.
 */
export function checkUnsafeStart(
  { parts }: Classification,
  influence: Influence,
  { members }: QuorumState,
): PolicyDecision | null {
  const member = members.find((one) => one.unsafeStart && parts.some((part) => bringsBack(part, one, influence)));
  return member?.unsafeStart ? forbid(member.unsafeStart) : null;
}

function bringsBack({ text, class: verdict }: ClassifiedPart, member: Member, whole: Influence): boolean {
  if (verdict.kind !== 'mutate' || verdict.query) return false;
  const isNamed = verdict.influence.touches.includes(member.id);
  if (!isNamed && !(verdict.influence.unknown && member.isDown && whole.touches.includes(member.id))) return false;
  return START_WORD.test(text) || (member.mustStayDown === true && RESUME_WORD.test(text));
}

/** Returns the members that must stay down, and that a command of unknown effect could bring back. */
export const listPossibleStarts = ({ unknown, touches }: Influence, { members }: QuorumState): readonly Member[] =>
  unknown ? members.filter(({ id, isDown, mustStayDown }) => isDown && mustStayDown && touches.includes(id)) : [];

/**
 * Makes a command of unknown effect `unproven` if it could bring back a member that must stay down. It is not forbidden,
 * because the repair of such a member, such as rewinding an old primary, is a command of unknown effect too.
 */
export function checkPossibleStart(influence: Influence, quorum: QuorumState): PolicyDecision | null {
  const [member] = listPossibleStarts(influence, quorum);
  if (!member) return null;
  const reason = `Medic cannot tell whether the step starts ${member.id}, and ${member.unsafeStart}`;
  return { kind: 'unproven', code: 'MEDIC_POLICY_UNPROVEN', reason };
}

/**
 * Forbids a typed change that starts another unit on the host of a member that must stay down. Units start the units
 * that they depend on, and a target or an umbrella unit exists only to do that.
 */
export function checkIndirectStart(
  { change, site, isRollback }: PreparedChange,
  neighbours: readonly Target[],
  { members }: QuorumState,
): PolicyDecision | null {
  if (change.kind !== 'control-unit' || site?.unit?.member !== null || site.unit.name.endsWith('.mount')) return null;
  if (change.operation !== 'restart' && change.operation !== (isRollback ? 'stop' : 'start')) return null;
  const member = members.find(({ id, isDown, mustStayDown }) => isDown && mustStayDown && neighbours.includes(id));
  return member ? forbid(`starting ${site.unit.name} could start ${member.id}, and ${member.unsafeStart}`) : null;
}

const forbid = (reason: string): PolicyDecision => ({ kind: 'forbidden', code: 'MEDIC_POLICY_PRECONDITION', reason });
