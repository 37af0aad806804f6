import { appendFileSync, cpSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { createRerunReasoner, type RerunReasonerOptions } from '../../../app/cli/rerun-reasoner.js';
import type { Session } from '../../../app/cli/session.js';
import { agentsFolder, contentFiles } from '../../../app/config/content.js';
import type { Recording } from '../../../app/replay/whatif/recording.js';
import { resolveAgentFile } from '../../../src/config/agent.js';
import { createOverlayStore } from '../../../src/evidence/overlay-store.js';
import { REPORT_RULES_VERSION } from '../../../src/reasoner/report.js';
import { hashRulesVersion } from '../../../src/reasoner/rules.js';
import { withHome } from '../../src/evidence/home.js';

const INPUT_SHA = 'a'.repeat(64);

/** Returns the hash of the prompt or rules with which a `ci-health` ticket is rerun. */
async function getPromptSha(options: Partial<RerunReasonerOptions> = {}): Promise<string> {
  const recording = {
    input: { filing: { subject: 'ci-health' }, admission: { agent: 'ci-health' } },
    facts: [{ name: 'think', input: { pictureSha: INPUT_SHA } }],
  } as unknown as Recording;
  const { promptSha } = await createRerunReasoner({
    reasoner: { kind: 'claude' },
    home: '.medic',
    recording,
    session: { client: null } as Session,
    evidence: createOverlayStore({ bodies: new Map([[INPUT_SHA, '[{"name":"junit.xml","lines":[]}]']]) }),
    ...options,
  });
  return promptSha;
}

describe("rerunning a file agent's ticket", () => {
  it('uses the built-in rules for reports, and does not read the input as a cluster state', async () => {
    expect(await getPromptSha({ reasoner: { kind: 'rules' } })).toBe(hashRulesVersion(REPORT_RULES_VERSION));
  });

  it("ignores another agent's prompt", async () => {
    expect(await getPromptSha({ files: { agentFile: contentFiles().agentFile } })).toBe(await getPromptSha());
  });

  it('uses a changed prompt for its own agent', () =>
    withHome(async (home) => {
      cpSync(agentsFolder(), home, { recursive: true });
      const agentFile = resolveAgentFile(join(home, 'ci-health.md'));
      appendFileSync(agentFile, '\nBe brief.\n');
      expect(await getPromptSha({ files: { agentFile } })).not.toBe(await getPromptSha());
    }));
});
