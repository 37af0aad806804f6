import type { Step, StepPolicyDecision } from '../domain/approval/proposal.js';
import { type ChangeSite, getEffectiveOperation, type PreparedChange } from '../domain/changes/prepared.js';
import { type ClassificationRules, classify } from '../policy/classify.js';
import { findUnitControls, type UnitControl } from '../policy/unit-commands.js';
import { listDisruptedMembers } from './effects.js';

/** What a step stops, as far as the step itself shows. */
export interface StepReach {
  readonly controls: readonly UnitControl[];
  /** The hosts on which the step could stop anything. */
  readonly unknownOn: readonly string[];
  /** False if the step could stop something besides `controls` and the members that the policy has listed. */
  readonly isComplete: boolean;
}

const NOTHING: StepReach = { controls: [], unknownOn: [], isComplete: true };

export function findStepReach(
  step: Step,
  { stops, ruling }: StepPolicyDecision,
  rules: ClassificationRules,
): StepReach {
  const { call, change, action, isCheck, patch } = step;
  if (isCheck || patch || step.publish) return { ...NOTHING, isComplete: !patch };
  if (change?.site) return findChangeReach(change, change.site);
  const { worst } = classify(call, rules);
  // An action that looks like a read has an effect that only its author knows.
  const looksLikeRead = worst.kind === 'read' || (worst.kind === 'mutate' && worst.query !== undefined);
  if (action !== null && looksLikeRead) return { ...NOTHING, isComplete: ruling.kind === 'read' };
  const isVetted = stops !== undefined && (action !== null || change !== undefined);
  if (call.kind === 'shell') {
    const { controls, unexplainedOn } = findUnitControls(call, rules);
    const unknownOn = isVetted ? [] : unexplainedOn;
    return { controls, unknownOn, isComplete: unknownOn.length === 0 };
  }
  // A request such as the rollback of a workload makes a controller replace running nodes later.
  const mayRestart = !change && worst.kind === 'mutate' && worst.capacity === 'when-healthy';
  return { ...NOTHING, isComplete: isVetted && !mayRestart };
}

function findChangeReach(prepared: PreparedChange, site: ChangeSite): StepReach {
  const { change } = prepared;
  const { host, unit, process } = site;
  const unknown = { controls: [], unknownOn: [host], isComplete: false };
  if (change.kind === 'control-unit' && unit) {
    const operation = getEffectiveOperation(change, site);
    if (operation !== 'restart' && operation !== 'stop') return NOTHING;
    return { ...NOTHING, controls: [{ host, manager: unit.manager, name: unit.name, operation }] };
  }
  if (change.kind === 'signal-process') {
    if (change.signal === 'CONT' || process?.member) return NOTHING;
    // Any other process may be a node of another service, in a container or outside any unit.
    if (change.signal === 'HUP' || process?.role !== 'service' || !process.unit?.endsWith('.service')) return unknown;
    return { ...NOTHING, controls: [{ host, manager: 'systemd', name: process.unit, operation: 'stop' }] };
  }
  // A network change that could cut off a member could cut off anything on its host.
  const cutOff = listDisruptedMembers(prepared, { target: host, neighbours: [host], unimpaired: [host] });
  return cutOff.length > 0 ? unknown : NOTHING;
}
