import type { Agent } from '../domain/agents/agent.js';
import type { ServiceDefinition } from './definition.js';

/**
 * Lists the actions that an agent may propose: all that the service declares, unless the runbook has its own list.
 * Playbooks are not restricted by an agent's scope. The policy still decides whether each action runs.
 */
export const listActionsInScope = <P>(
  { actions: listed }: Pick<Agent, 'actions'>,
  { actions, exemptActions }: Pick<ServiceDefinition<P>, 'actions' | 'exemptActions'>,
): readonly string[] =>
  listed
    ? [...listed, ...(exemptActions ?? [])]
    : actions.flatMap(({ name, playbookStep }) => (playbookStep ? [] : name));
