import type { Agent } from '../domain/agents/agent.js';
import type { Subject } from './protocol.js';

/**
 * Lists the actions that an agent may propose on a subject. An agent's runbook cannot name the actions of a
 * user-defined subject type, so all of those are allowed, as the user's playbooks are. Policy still decides whether
 * each one runs.
 */
export const listActionsInScope = (
  agent: Pick<Agent, 'actions'>,
  subject: Pick<Subject<unknown>, 'actions' | 'isUserDefined'>,
): readonly string[] =>
  subject.isUserDefined
    ? [...agent.actions, ...subject.actions.flatMap(({ name, playbookStep }) => (playbookStep ? [] : name))]
    : agent.actions;
