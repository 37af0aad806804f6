import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { describe, expect, it } from '@jest/globals';
import { loadPolicy } from '../../../src/config/policy.js';
import { loadPlaybooks } from '../../../src/playbooks/load.js';
import { getLoadError, withFile } from './config-file.js';

const policy = (approvals: string) => `version: 1\nenvironment: lab\nautonomy: playbooks\npreApproved:\n${approvals}`;
const entry = (rest: string) => `  - action: start-store\n    agent: on-call-triage\n${rest}`;
const getPolicyError = (text: string) => getLoadError('lab.yaml', text, loadPolicy);

describe('a policy file', () => {
  it('pre-approves actions within a rate', () =>
    withFile('lab.yaml', policy(entry('    max: 2 per target per 1h\n    evenIfUnreadable: true\n')), async (path) => {
      expect((await loadPolicy(path)).policy).toEqual({
        version: 1,
        environment: 'lab',
        autonomy: 'playbooks',
        preApproved: [
          {
            action: 'start-store',
            agent: 'on-call-triage',
            max: { times: 2, per: 'target', withinMs: 3_600_000 },
            evenIfUnreadable: true,
          },
        ],
      });
    }));

  it('parses a rate that contains non-breaking spaces', () =>
    withFile('lab.yaml', policy(entry('    max: 2\u00a0per target per\u00a01h\n')), async (path) => {
      const { policy } = await loadPolicy(path);
      expect(policy.preApproved[0]?.max).toEqual({ times: 2, per: 'target', withinMs: 3_600_000 });
    }));

  it('is identified by the hash of its bytes', () =>
    withFile('lab.yaml', policy('  []\n'), async (path) => {
      const sha256 = createHash('sha256')
        .update(await readFile(path))
        .digest('hex');
      expect((await loadPolicy(path)).sha256).toBe(sha256);
    }));

  it.each([
    '2 per target',
    '0 per target per 1h',
    '2 per cluster per 1h',
    '2 per target per 1',
    'two per target per 1h',
    '2 per target per 0h',
  ])('is rejected for the rate "%s"', async (rate) => {
    expect(await getPolicyError(policy(entry(`    max: ${rate}\n`)))).toEqual({
      code: 'MEDIC_CONFIG_INVALID',
      lines: [`lab.yaml:7:10  \`preApproved[0].max\` must be a rate like \`2 per target per 1h\`, not \`${rate}\`.`],
    });
  });

  it('is rejected when it pre-approves an action twice, because the rate would be ambiguous', async () => {
    const twice = policy(entry('    max: 2 per target per 1h\n') + entry('    max: 9 per target per 1m\n'));
    expect(await getPolicyError(twice)).toEqual({
      code: 'MEDIC_CONFIG_INVALID',
      lines: ['lab.yaml:8:5  `preApproved[1]` pre-approves start-store for on-call-triage a second time.'],
    });
  });

  it('is rejected for an unsupported version', async () => {
    expect(await getPolicyError('version: 2\nenvironment: lab\nautonomy: ask\npreApproved: []\n')).toEqual({
      code: 'MEDIC_CONFIG_INVALID',
      lines: ['lab.yaml:1:10  `version` must be `1`, not `2`.'],
    });
  });

  it('is rejected for an unknown autonomy level and an unknown key, with both locations', async () => {
    expect(
      await getPolicyError(
        'version: 1\nenvironment: lab\nautonomy: full\npreApproved:\n  - aktion: start-store\n    agent: a\n    max: 1 per target per 1h\n',
      ),
    ).toEqual({
      code: 'MEDIC_CONFIG_INVALID',
      lines: [
        'lab.yaml:3:11  `autonomy` must be one of `observe`, `ask`, `playbooks`, not `full`.',
        'lab.yaml:5:5  `aktion` is not a setting of a pre-approval. Did you mean `action`?',
      ],
    });
  });
});

describe('the lab policy', () => {
  const twiceAnHour = (action: string) => ({
    action,
    agent: 'on-call-triage',
    max: { times: 2, per: 'target', withinMs: 3_600_000 },
  });

  it('pre-approves each action twice an hour for the default agent, and only restorative actions while PD is unreadable', async () => {
    const { policy: lab } = await loadPolicy(new URL('../../../policies/lab.yaml', import.meta.url).pathname);
    expect(lab).toEqual({
      version: 1,
      environment: 'lab',
      autonomy: 'playbooks',
      preApproved: [
        ...['start-store', 'resume-process', 'start-pd-member'].map((action) => ({
          ...twiceAnHour(action),
          evenIfUnreadable: true,
        })),
        ...['cancel-removal', 'remove-scheduler', 'resume-scheduler'].map(twiceAnHour),
        ...['restore-limit', 'restore-add-peer-limit', 'restore-remove-peer-limit', 'restore-leader-weight'].map(
          twiceAnHour,
        ),
        ...['delete-filter-rule', 'delete-queue'].map((action) => ({ ...twiceAnHour(action), evenIfUnreadable: true })),
        twiceAnHour('move-file-aside'),
        ...['start-server', 'fail-over'].map((action) => ({ ...twiceAnHour(action), evenIfUnreadable: true })),
        ...['restore-setting', 'restore-limits'].map(twiceAnHour),
        ...['start-node', 'resume-node'].map((action) => ({ ...twiceAnHour(action), evenIfUnreadable: true })),
        ...['clear-cache', 'put-back-setting', 'enable-compaction'].map(twiceAnHour),
        ...[
          'reassert-network-settings',
          'free-disk-space',
          'restore-schedule-settings',
          'restart-dead-store',
          'resume-replica-repair',
          'restore-compaction',
        ].map((playbook) => ({ ...twiceAnHour(playbook), sha256: expect.stringMatching(/^[0-9a-f]{12}$/) })),
      ],
    });
  });
});

it('pre-approves the current version of every bundled playbook in the lab', async () => {
  const policy = readFileSync('policies/lab.yaml', 'utf8');
  const entries = (await loadPlaybooks('playbooks')).map(
    ({ name, sha256 }) => `${name}, sha256: ${sha256.slice(0, 12)}`,
  );
  expect(entries.filter((entry) => !policy.includes(entry))).toEqual([]);
});
