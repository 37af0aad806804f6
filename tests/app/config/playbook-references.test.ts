import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { checkPlaybookReferences } from '../../../app/config/playbook-references.js';

const CONFIG = `version: 1
subjects:
  - name: mqtt
    type: service
    environment: production
    playbooks: ./playbooks
    hosts: [{ name: mq-1, address: 127.0.0.1 }]
    port: 1883
    sources: { socket: { tcp: "{{address}}" } }
    checks: [{ id: cannot-subscribe, when: "!socket.open" }]
`;

async function listProblems(fields: object): Promise<readonly string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'medic-playbook-references-'));
  const config = join(folder, 'medic.yaml');
  const texts = { title: 'restart', refutedBy: 'a', effect: 'b', risk: 'c' };
  const steps = [{ run: 'true', describe: 'restart', undo: { needless: 'it has no state' } }];
  mkdirSync(join(folder, 'playbooks'));
  writeFileSync(config, CONFIG);
  writeFileSync(
    join(folder, 'playbooks/restart.yaml'),
    JSON.stringify({ version: 1, name: 'restart', subjects: ['service'], ...texts, steps, ...fields }),
  );
  try {
    const findings = await checkPlaybookReferences((await loadMedicConfig(config)).subjects, config);
    return findings.map(({ seen }) => seen);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

describe("a team's playbook", () => {
  it('may repair a built-in cause or a YAML check, or belong to another type of service', async () => {
    expect(await listProblems({ cures: ['process-dead', 'cannot-subscribe'] })).toEqual([]);
    expect(await listProblems({ subjects: ['tikv'], cures: ['disk-full'] })).toEqual([]);
  });

  it('is reported if `cures` is misspelt', async () => {
    expect(await listProblems({ cures: ['cannot-subscrib'] })).toEqual([
      expect.stringContaining('Did you mean `cannot-subscribe`?'),
    ]);
  });

  it("is reported if `subjects` has a service's name instead of its type", async () => {
    expect(await listProblems({ subjects: ['mqtt'], cures: ['process-dead'] })).toEqual([
      expect.stringContaining('`mqtt`, which is not a service type'),
    ]);
  });
});
