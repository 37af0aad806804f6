import { expect, it } from '@jest/globals';
import { createRecordedResponder, type ResponderDeps } from '../../../../app/replay/whatif/recorded-responder.js';
import { encodePayload } from '../../../../app/replay/whatif/simulated-server.js';

it('keeps a first query that the ticket did not wait for, and drops one that it never started', async () => {
  const [quick, slow, unasked] = ['a', 'b', 'c'].map((host) => ({ kind: 'shell', host, command: 'uptime' }));
  const complete = (value: unknown) => ({ kind: 'completed', result: encodePayload(value) }) as const;
  const state = { evidence: { id: 'e1' }, firstLooks: [quick, slow, unasked] };
  const recorded = { ...complete(state), of: 1 };
  const common = { run: 'r', turn: 1, world: '' };
  const read = { ...common, name: 'lookAtPicture', input: { id: 'e1' } };
  const facts = [
    { ...read, id: 1, outcome: recorded },
    { ...common, id: 2, name: 'look', input: { id: 'e2', call: quick }, outcome: complete({}) },
    { ...common, id: 3, name: 'look', input: { id: 'e3', call: slow }, outcome: null },
  ];
  const responder = createRecordedResponder({ facts, replaced: new Map() } as unknown as ResponderDeps);
  expect(await responder.reply({ ...read, at: 0, recorded })).toEqual({
    kind: 'resolved',
    resolution: complete({ ...state, firstLooks: [quick, slow] }),
  });
});
