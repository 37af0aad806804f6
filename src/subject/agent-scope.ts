import type { Agent } from '../domain/agents/agent.js';
import type { ServiceDefinition } from './definition.js';

/**
 * Lists the actions that an agent may propose. These are normally just the actions named in the agent's definition.
 * That definition cannot know the actions of a user-defined type of service, so those are added, except for ones that
 * are steps of a playbook. The policy still decides whether each action runs.
 */
export const listActionsInScope = (
  agent: Pick<Agent, 'actions'>,
  subject: Pick<ServiceDefinition<unknown>, 'actions' | 'isUserDefined'>,
): readonly string[] =>
  subject.isUserDefined
    ? [...agent.actions, ...subject.actions.flatMap(({ name, playbookStep }) => (playbookStep ? [] : name))]
    : agent.actions;
