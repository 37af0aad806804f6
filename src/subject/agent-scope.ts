import type { Agent } from '../domain/agents/agent.js';
import type { Subject } from './protocol.js';

/**
 * Lists the actions that an agent may propose on a subject. An agent's runbook cannot list the actions of a
 * user-defined subject type, so the agent may propose all of them. The same applies to the user's playbooks. Policy
 * still decides whether each action runs.
 */
export const listActionsInScope = (
  agent: Pick<Agent, 'actions'>,
  subject: Pick<Subject<unknown>, 'actions' | 'isUserDefined'>,
): readonly string[] =>
  subject.isUserDefined
    ? [...agent.actions, ...subject.actions.flatMap(({ name, playbookStep }) => (playbookStep ? [] : name))]
    : agent.actions;
