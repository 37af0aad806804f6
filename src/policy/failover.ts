import type { PolicyDecision } from '../domain/approval/proposal.js';
import type { PreparedChange } from '../domain/changes/prepared.js';
import type { Target } from '../domain/ids.js';
import type { ChangeFacts } from './changes/classify-change.js';
import type { Influence } from './classifier.js';
import type { Classification } from './classify.js';
import type { Manager, QuorumState } from './quorum-state.js';

/**
 * Forbids a command that competes with the service's failover manager.
 *
 * @param assumed - Everything that the command may affect, including the members on its host if its effect is unknown.
 */
export function checkManagedCommand(
  { parts, worst }: Classification,
  assumed: Influence,
  { manager }: QuorumState,
): PolicyDecision | null {
  if (!manager || worst.kind !== 'mutate') return null;
  const texts = parts.flatMap((part) => (part.class.kind === 'mutate' && !part.class.query ? part.text : []));
  const words = texts.flatMap((text) => text.split(/[^\w./@-]+/));
  const owned = words.find(
    (word) => isManagedUnit(word, manager) || manager.commands.includes(word.split(/[/.]/).at(-1) ?? ''),
  );
  if (owned) return refuseOwned(owned, manager);
  const movesMember = worst.restorative || assumed.takesAway.length > 0;
  return checkFailover(movesMember, manager) ?? checkLeaders(worst.influence.takesAway, manager);
}

/** Like `checkManagedCommand`, for a typed change. A declared operation is how Medic asks the manager to act. */
export function checkManagedChange(
  { change, site }: PreparedChange,
  { takesAway }: Influence,
  { quorum: { manager }, changeFacts }: { readonly quorum: QuorumState; readonly changeFacts?: ChangeFacts },
): PolicyDecision | null {
  if (!manager) return null;
  if (change.kind === 'run-statement') {
    const words = change.statement.toLowerCase().split(/[^\w-]+/);
    const owned = manager.commands.find((command) => words.includes(command.toLowerCase()));
    if (owned) return refuseOwned(owned, manager);
    return checkFailover(takesAway.length > 0, manager) ?? checkLeaders(takesAway, manager);
  }
  const operation = changeFacts?.operation;
  if (operation?.ok) return checkFailover(operation.value.stops || operation.value.starts, manager);
  const unit = change.kind === 'control-unit' ? site?.unit : undefined;
  if (unit && isManagedUnit(unit.name, manager)) return refuseOwned(unit.name, manager);
  return checkFailover(Boolean(unit?.member) || takesAway.length > 0, manager) ?? checkLeaders(takesAway, manager);
}

/** `db` also covers `db.service` and the instances of the template `db@`. */
export const isManagedUnit = (name: string, { units }: Pick<Manager, 'units'>): boolean =>
  units.some((unit) => name === unit || name === `${unit}.service` || name.startsWith(`${unit}@`));

const refuseOwned = (what: string, { name }: Manager): PolicyDecision =>
  forbid(`${name} manages this service, so only ${name} may use ${what}: run one of the service's operations instead`);

export const checkFailover = (movesMember: boolean, { failover }: Manager): PolicyDecision | null =>
  movesMember && failover !== null ? forbid(failover) : null;

export function checkLeaders(stopped: readonly Target[], { name, leaders }: Manager): PolicyDecision | null {
  const leader = stopped.find((member) => leaders.includes(member));
  return leader
    ? forbid(`stopping ${leader} would force ${name} to fail over: use an operation to switch over or to restart it`)
    : null;
}

const forbid = (reason: string): PolicyDecision => ({ kind: 'forbidden', code: 'MEDIC_POLICY_PRECONDITION', reason });
