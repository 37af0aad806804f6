import type { Agent } from '../domain/agents/agent.js';
import type { Subject } from './protocol.js';

/**
 * Lists the actions that an agent may propose on a subject. An agent's runbook cannot name the actions of user-defined
 * subject types or of the user's playbooks in advance, so the agent may propose any of those. The policy still decides
 * whether each action runs.
 */
export const listActionsInScope = (
  agent: Pick<Agent, 'actions'>,
  subject: Pick<Subject<unknown>, 'actions' | 'isUserDefined'>,
): readonly string[] =>
  subject.isUserDefined
    ? [...agent.actions, ...subject.actions.flatMap(({ name, playbookStep }) => (playbookStep ? [] : name))]
    : agent.actions;
