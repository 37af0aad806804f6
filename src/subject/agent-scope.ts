import type { Agent } from '../domain/agents/agent.js';
import type { Subject } from './protocol.js';

/**
 * Lists the actions that an agent may propose: those in its runbook and, for a user-defined type of service, all of
 * that type's actions except playbook steps. A runbook cannot name a user's actions in advance. The policy still
 * decides whether each action runs.
 */
export const listActionsInScope = (
  agent: Pick<Agent, 'actions'>,
  subject: Pick<Subject<unknown>, 'actions' | 'isUserDefined'>,
): readonly string[] =>
  subject.isUserDefined
    ? [...agent.actions, ...subject.actions.flatMap(({ name, playbookStep }) => (playbookStep ? [] : name))]
    : agent.actions;
