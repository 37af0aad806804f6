import type { Step } from '../domain/approval/proposal.js';
import type { ServiceTarget } from './kinds/kind.js';
import { getHostKind } from './kinds.js';
import { buildHostStep, getHostInput } from './step.js';

/** Makes a step that has a running node read its configuration wait for the service's `validate` operation, if any. */
export function addValidation(step: Step, at: Pick<ServiceTarget, 'subject' | 'state'>): Step {
  const input = step.change && getHostInput(step.change);
  const { member, status } = input?.site.unit ?? {};
  if (!input || !member || !getHostKind(input.change).activatesFiles?.(input.change, status)) return step;
  const found = at.subject.findOperation?.(at.state, member, 'validate');
  if (!found?.ok) return step;
  const validation = found.value.command;
  const diff = [...(step.change?.diff ?? []), `only if this succeeds: ${validation}`];
  return buildHostStep({ ...input, site: { ...input.site, validation } }, step.target, diff);
}
