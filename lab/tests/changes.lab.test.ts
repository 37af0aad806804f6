import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { reevaluateProposal } from '../../app/replay/whatif/reevaluate.js';
import { openLab } from '../../chaos/tikv/lab/open.js';
import { createChangeRunner } from '../../tests/support/change-runner.js';
import { withLab } from '../../tests/support/lab.js';
import { until } from '../../tests/support/until.js';

const running = withLab({ profile: 'real', healthyWithinMs: 90_000 });

it("edits a dead node's options and starts it, and a what-if run reaches the same decision without the lab", async () => {
  const { dir, lab } = running;
  const findNode = async () => (await lab.ps()).find(({ name }) => name === 'tikv-2');
  process.kill((await findNode()).pid, 'SIGKILL');
  await until('the node to exit', async () => (await findNode()).state === 'exited' || undefined);
  const open = openLab(dir, { profile: 'real', now: Date.now });
  try {
    const context = { ...open, watch: { sampleMs: 5_000 } };
    const runner = createChangeRunner(context, { home: dir, target: 'tikv-2', self: { paths: [dir] } });
    const path = join(dir, 'conf', 'tikv-2.json');
    const changes = [
      { kind: 'edit-file', path, edits: [{ old: '[]', new: '[ ]' }] },
      { kind: 'control-unit', operation: 'restart' },
    ];
    const stateJson = JSON.stringify(await open.observer.observe('placement'));
    const recorded = await runner.apply(...changes);
    expect([readFileSync(path, 'utf8'), (await findNode()).state]).toEqual(['[ ]\n', 'running']);
    await runner.undo(recorded);
    expect(readFileSync(path, 'utf8')).toBe('[]\n');

    const drafts = changes.map((change) => ({ kind: 'change', describe: 'step', target: 'tikv-2', change }));
    const input = { ticket: 'tikv/1', agent: 'agent', phase: 'proposing', proposal: recorded.proposal, drafts };
    const again = await reevaluateProposal(
      { input, stateJson, recorded, at: Date.now(), service: 'tikv', times: { proof: { sampleMs: 5_000 } } },
      {
        policy: { version: 1, environment: 'lab', autonomy: 'ask', preApproved: [] },
        agent: { name: 'agent', actions: [] },
        runs: async () => ({ acts: [], missing: [] }),
      },
    );
    expect(again).toMatchObject({
      kind: 'judged',
      judgement: { ruling: recorded.ruling, basisHash: recorded.basisHash },
    });
  } finally {
    await open.observer.close();
  }
}, 120_000);
