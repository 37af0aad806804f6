import { expect, it, jest } from '@jest/globals';
import { withDryRun } from '../../activities/dry-run.js';
import type { SubjectContext } from '../../activities/subject-context.js';
import type { Step } from '../../src/domain/approval/proposal.js';
import { EMPTY_OUTCOME } from '../../src/host/host.js';

it.each([
  ['read', 0],
  ['repair', 1],
])("keeps an observing service's dry run within the level %s", async (access, runs) => {
  const run = jest.fn(async () => ({ ...EMPTY_OUTCOME, exitCode: 0 }));
  const call = { kind: 'shell', host: 'here', command: 'ansible-playbook --inventory hosts --limit db-1 fix.yml' };
  const context = {
    subject: { actions: [{ name: 'fix', playbookStep: { preview: () => call } }] },
    hosts: new Map(Object.entries({ here: { run }, 'db-1': { control: { access } } })),
  } as unknown as SubjectContext;
  const step = { action: 'fix', call, inverse: { kind: 'none' } } as Step;
  const ruled = { commands: [], ruling: { kind: 'needs-approval', code: 'MEDIC_POLICY_OBSERVE', reason: '' } } as const;
  await withDryRun(context, { step, ruled, clusterState: {} }, { secrets: [], signal: undefined });
  expect(run).toHaveBeenCalledTimes(runs);
});
