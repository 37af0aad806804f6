import { expect, it } from '@jest/globals';
import { findDefaultSubject } from '../../../app/client/dispatcher-states.js';

it.each([
  [['prod'], 'prod'],
  [['prod', 'tikv'], 'tikv'],
  [['cache', 'prod'], 'tikv'],
])('with the services %j, a command without --subject acts on %s', async (subjects, expected) => {
  const client = { workflow: { list: () => subjects.map((name) => ({ workflowId: `desk/${name}` })) } };
  expect(await findDefaultSubject(client)).toBe(expected);
});
