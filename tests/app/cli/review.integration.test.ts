import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import type { Review } from '../../../app/review/review.js';
import { withServers } from '../../subjects/redis/servers.js';
import { buildToolCall, getLastMessageText, respondWith, serveMessagesApi } from '../../support/messages-api.js';
import { createCommandRunner } from './command-runner.js';

const runCommand = createCommandRunner(['review']);
const root = mkdtempSync(join(tmpdir(), 'medic-review-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

function createInstallation(address: string) {
  const folder = mkdtempSync(join(root, 'case-'));
  const [file, home] = [join(folder, 'medic.yaml'), join(folder, 'home')];
  writeFileSync(
    file,
    `version: 1
subjects:
  - name: cache
    type: redis
    environment: test
    redis: { endpoints: ["${address}"] }
    checks:
      - { id: my-failure, for: 1h, when: "info.tcp_port > 0" }
      - { id: my-latent, risk: latent, when: "info.connected_slaves == 0", advice: Add a replica. }
      - { id: my-deadline, risk: deadline, severity: high, when: "info.uptime_in_days < 9" }
      - { id: my-gap, when: "info.no_such_field > 0" }
`,
  );
  return { home, review: (...args: string[]) => runCommand('review', ...args, '--config', file, '--home', home) };
}

const parseReview = (out: readonly string[]) =>
  (JSON.parse(out.join('\n')) as { value: { subjects: Review[] } }).value.subjects[0];

it('lists failures, deadline and latent risks, and skipped checks for a real Redis, and stores nothing', () =>
  withServers(async ({ start }) => {
    const { home, review } = createInstallation((await start()).address);
    const { code, out } = await review('--json', '--reasoner', 'rules');
    const result = parseReview(out);
    expect(code).toBe(3);
    expect(result?.findings.filter(({ check }) => check.startsWith('my-'))).toMatchObject([
      { check: 'my-deadline', kind: 'deadline' },
      { check: 'my-failure', kind: 'failing' },
      {
        check: 'my-latent',
        kind: 'latent',
        advice: 'Add a replica.',
        message: expect.stringContaining('connected_slaves = 0'),
      },
    ]);
    expect(result?.notChecked.map(({ check }) => check)).toContain('my-gap');
    expect(existsSync(home)).toBe(false);
    expect((await review('other')).err.join('\n')).toContain('MEDIC_SUBJECT_UNKNOWN');
  }));

it("gives the findings to Claude, and prints Claude's assessment beside them", () =>
  withServers(async ({ start }) => {
    const api = await serveMessagesApi(() => respondWith(buildToolCall('escalate', { why: 'Add the replica first.' })));
    const { env } = process;
    process.env = { ...env, ANTHROPIC_API_KEY: 'test-key', ANTHROPIC_BASE_URL: api.origin };
    try {
      const { code, out } = await createInstallation((await start()).address).review('cache', '--reasoner', 'claude');
      expect(code).toBe(3);
      expect(out.join('\n')).toMatch(/^latent .*my-latent.*advice: Add a replica\..*^model +Add the replica first\./ms);
      expect(api.requests.map(getLastMessageText).join('\n')).toContain('latent risk, medium, my-latent');
    } finally {
      process.env = env;
      await api.close();
    }
  }));
