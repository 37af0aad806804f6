import { describe, expect, it } from '@jest/globals';
import type { Event } from '../../../../src/domain/dispatch/event.js';
import { routeEvent } from '../../../../src/domain/dispatch/route.js';

const FAILED: Event = {
  from: 'github',
  kind: 'workflow_run',
  fields: { conclusion: 'Failure', repository: 'acme/shop' },
  title: 'CI failed',
};
const catchAllAgent = { name: 'all', triggers: [{ from: 'github' }] } as const;
const buildsAgent = {
  name: 'builds',
  triggers: [{ from: 'github', kind: ['workflow_run'], when: { conclusion: ['failure'] } }],
} as const;

describe('the router', () => {
  it.each([
    [
      'the agent with a matching trigger',
      [buildsAgent],
      'builds',
      'the agent has a trigger for github workflow_run with conclusion failure',
    ],
    [
      'the agent with the more specific trigger when two match',
      [catchAllAgent, buildsAgent],
      'builds',
      'the agent has a trigger for github workflow_run with conclusion failure',
    ],
    [
      'a person when two triggers are equally specific',
      [buildsAgent, { ...buildsAgent, name: 'others' }],
      null,
      'builds and others match github workflow_run equally well',
    ],
    [
      'a person when no agent has a matching trigger',
      [{ name: 'idle' }],
      null,
      'no agent has a trigger for github workflow_run',
    ],
  ])('routes an event to %s', (_whom, agents, agent, because) => {
    expect(routeEvent(FAILED, agents)).toEqual({ agent, because });
  });

  it('does not route an event that matches only part of a trigger', () => {
    const other = { ...FAILED, fields: { conclusion: 'success' } };
    expect(routeEvent(other, [buildsAgent]).agent).toBeNull();
    expect(routeEvent({ ...FAILED, fields: {} }, [buildsAgent]).agent).toBeNull();
    expect(routeEvent({ ...FAILED, from: 'deploy' }, [catchAllAgent]).agent).toBeNull();
  });
});
