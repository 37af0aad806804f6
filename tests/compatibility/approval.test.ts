import { describe, expect, it } from '@jest/globals';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { hashApprovalFacts } from '../../activities/approval-facts-hash.js';
import { createAuthoriseActivities } from '../../activities/authorise.js';
import { parseMedicConfig } from '../../app/config/medic.js';
import type { AuthoriseInput } from '../../workflows/activity-contract.js';
import { RELEASES, readJsonFixture } from './fixtures.js';

/** The input of the `authorise` activity as the released build recorded it, and the configuration at that time. */
interface RecordedApproval {
  readonly input: Required<AuthoriseInput>;
  readonly config: object;
}

/** Runs the current build's `authorise` activity one minute before the approval expires. */
function verifyApproval({ input, config }: RecordedApproval, decision: AuthoriseInput['decision']): Promise<unknown> {
  const activities = createAuthoriseActivities({
    authority: async () => parseMedicConfig({ path: 'medic.yaml', text: JSON.stringify(config) }).authority,
    policy: async () => ({ version: 1, environment: 'production', autonomy: 'ask', preApproved: [] }),
    now: () => Date.parse(input.decision.expiresAt!) - 60_000,
  });
  const workflowExecution = { workflowId: `ticket/${input.ticket}`, runId: input.run };
  const environment = new MockActivityEnvironment({ workflowExecution }, { logger: new DefaultLogger('ERROR') });
  return environment.run(activities.authorise, { ...input, decision });
}

describe.each(RELEASES)('an approval that was signed with release %s', (release) => {
  const recorded = readJsonFixture<RecordedApproval>(release, 'approval.json');
  const { input } = recorded;

  it('is still accepted', async () => {
    expect(await verifyApproval(recorded, input.decision)).toEqual({ kind: 'counts', approvals: [input.decision] });
  });

  it('is refused if it was changed after signing', async () => {
    const changed = { ...input.decision, note: 'changed' };
    expect(await verifyApproval(recorded, changed)).toMatchObject({ kind: 'refused', code: 'MEDIC_DECIDE_FORGED' });
  });

  it('names the hash that the current build computes from the same facts', () => {
    expect(hashApprovalFacts(input.basis)).toBe(input.decision.basisHash);
  });
});
