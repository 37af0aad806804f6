import { mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { claudeFindings } from '../../../app/cli/doctor/claude.js';
import { getSessionBudget } from '../../../app/cli/instance-budget.js';
import { describeReasoner, selectReasoner } from '../../../app/cli/reasoner.js';
import type { Session } from '../../../app/cli/session.js';
import { listOwnSecrets } from '../../../app/config/claude.js';
import { contentFiles } from '../../../app/config/content.js';
import { parseMedicConfig } from '../../../app/config/medic.js';
import { openInstance } from '../../../app/instance/process/instance.js';
import { buildWorkerSettings } from '../../../app/instance/start-worker.js';
import { currentPrompt } from '../../../app/worker/claude.js';
import type { ClaudeConfig } from '../../../src/config/claude.js';
import { ticketId } from '../../../src/domain/ids.js';
import { createTemporaryFolder } from '../instance/process/temporary.js';

const home = createTemporaryFolder();

function write(name: string, text: string): string {
  writeFileSync(join(home, name), text);
  return join(home, name);
}

const writeConfig = (section: string) => write('medic.yaml', `version: 1\nclaude: ${section}\n`);
const GATEWAY = 'platform: { type: gateway, url: "https://llm.example.com", apiKey: { file: key } }';
const keyFile = write('key', 'plain-words-in-a-file\n');
const budgetFile = write('budget.yaml', 'version: 1\nmonth: 0.5\nagents: {}\nticket: 2\nwarnAt: 80%\n');
const temporal = { address: '127.0.0.1:1', namespace: 'default' };
const buildSettings = (claude: ClaudeConfig | undefined) =>
  buildWorkerSettings(
    { profile: 'fast', reasoner: { kind: 'claude' }, claude },
    { home, stage: home, temporal, labDir: null, subjects: [], metricsPort: 1 },
  );

describe('the claude section of medic.yaml', () => {
  it.each([
    ['type: bedrock, region: eu-west-1', 'needs `inferenceProfile`'],
    ['type: bedrock, region: eu-west-1, inferenceProfile: eu, accessKeyId: { env: A }', 'together'],
    ['type: bedrock, region: "eu-west-1/", inferenceProfile: eu', 'must be the name of a region'],
    ['type: anthropic, apiKey: { env: A }, authToken: { env: B }', 'only one of'],
    ['type: gateway, url: "http://llm.example.com", headers: { X-Key: { env: A } }', '`https:`'],
    ['type: gateway, url: "https://llm.example.com/v1"', 'must end before'],
    ['type: vertex, project: p, region: global, url: "http://llm.example.com"', '`https:`'],
    ['type: vertex, project: p, region: global, priceFactor: 0', 'priceFactor'],
    ['type: anthropic, workspaceId: Default', 'starts with `wrkspc_`'],
    ['type: vertex, projekt: p, region: global', 'Did you mean `project`?'],
  ])('rejects { %s }', (platform, expected) => {
    const text = `version: 1\nclaude: { platform: { ${platform} } }\n`;
    expect(() => parseMedicConfig({ path: 'medic.yaml', text })).toThrow(expected);
  });

  it.each([
    ['europe-west1', '', 'fix'],
    ['eu', '', 'ok'],
    ['europe-west1', 'use: claude-haiku-4-5', 'ok'],
    ['europe-west1', 'use: claude-haiku-4-5\nfallback: claude-sonnet-5', 'fix'],
  ])('is checked for models that the Vertex AI region %s lacks: %j', async (region, models, state) => {
    const modelsFile = write('models.yaml', `version: 1\n${models}\n`);
    const claude = { platform: { type: 'vertex', project: 'p', region }, modelsFile } as const;
    const [finding] = await claudeFindings(claude, { files: contentFiles(), env: {}, reach: 'everything' });
    expect(finding).toMatchObject({ check: 'models', state });
  });

  it('rejects a secret in the file without showing it', () => {
    const text = 'version: 1\nclaude: { platform: { type: anthropic, apiKey: plain-words } }\n';
    expect(() => parseMedicConfig({ path: 'medic.yaml', text })).toThrow(/^(?!.*plain-words).*apiKey/s);
  });

  it("gives the worker the user's budget, and protects and redacts the secrets", async () => {
    const { claude } = await selectReasoner(
      { home, config: writeConfig(`{ ${GATEWAY}, budgetFile: budget.yaml }`) },
      {},
    );
    expect(buildSettings(claude)).toMatchObject({
      budgetFile,
      ownPaths: expect.arrayContaining([budgetFile, keyFile]),
    });
    expect(await listOwnSecrets(claude, {})).toEqual(['plain-words-in-a-file']);
    const findings = await claudeFindings(claude ?? {}, { files: contentFiles(), env: {}, reach: 'everything' });
    expect(findings.at(-1)).toMatchObject({ state: 'ok', seen: `gateway with the credentials in ${keyFile}` });
  });

  it("applies the user's spending limits to model calls made by a CLI command", async () => {
    const budget = getSessionBudget({ client: null, isSilent: false } as Session, { home, claude: { budgetFile } });
    const reservation = { id: 'a', ticket: ticketId('lamps', 1), agent: 'doctor', model: 'm', micros: 600_000 };
    expect(await budget.reserve(reservation)).toMatchObject({ granted: false, ceiling: 'month' });
  });

  it('describes a repair that is named after its fault', async () => {
    const playbooks = [{ name: 'queue-full', cures: ['queue-full'], title: 'flush the queue' }];
    const subject = { name: 'lamps', modes: [], upstream: [], actions: [], promptContext: '', playbooks };
    const { text } = await currentPrompt({ files: contentFiles(), subject, hosts: [] });
    expect(text).toContain('queue-full: flush the queue');
  });

  it("appends the user's instructions to the prompt, up to a limit", async () => {
    const subject = { name: 'lamps', modes: [], upstream: [], actions: [], promptContext: '' };
    const build = (text: string) =>
      currentPrompt({ files: contentFiles(), subject, hosts: [], claude: { promptFile: write('extra.md', text) } });
    const prompt = await build('Never restart lamp-1.\n');
    expect(prompt.system.at(-1)?.text).toMatch(/Never restart lamp-1\.$/);
    expect(prompt.version).not.toBe((await build('Never restart lamp-2.')).version);
    await expect(build('x'.repeat(40_000))).rejects.toThrow('larger than 32 KiB');
  });
});

describe('the default choice of the model or rules', () => {
  it.each([
    ['{ budgetFile: budget.yaml }', {}, 'rules (no ANTHROPIC_API_KEY)'],
    ['{}', { ANTHROPIC_API_KEY: 'k' }, 'claude'],
    ['{}', { ANTHROPIC_AUTH_TOKEN: 't' }, 'claude'],
    [`{ ${GATEWAY} }`, {}, 'claude via gateway'],
  ])('with %s and %j is %s', async (section, env, expected) => {
    expect(describeReasoner(await selectReasoner({ home, config: writeConfig(section) }, env), env)).toBe(expected);
  });

  it.each([
    ['{ platform: { type: anthropic } }', undefined, 'MEDIC_MODEL_KEY_MISSING'],
    ['{ platform: { type: anthropic, apiKey: { env: UNSET } } }', undefined, 'MEDIC_SECRET_MISSING'],
    [`{ ${GATEWAY}, modelsFile: missing.yaml }`, undefined, 'MEDIC_CONFIG_UNREADABLE'],
    [`{ ${GATEWAY} }`, 'unpriced', 'MEDIC_MODEL_UNKNOWN'],
  ])('is validated at startup: %s', async (section, model, code) => {
    const flags = { home, config: writeConfig(section), reasoner: { kind: 'claude', model } } as const;
    await expect(selectReasoner(flags, {})).rejects.toMatchObject({ code });
  });

  it('is not guessed while the section is invalid, but the rules can be requested', async () => {
    const config = writeConfig('{ platform: { type: bedrok } }');
    await expect(selectReasoner({ home, config }, { ANTHROPIC_API_KEY: 'k' })).rejects.toMatchObject({
      code: 'MEDIC_CONFIG_INVALID',
    });
    expect(await selectReasoner({ home, config, reasoner: { kind: 'rules' } }, {})).toMatchObject({
      reasoner: { kind: 'rules' },
    });
  });

  it("keeps a running demo's default spending limits, ignoring earlier runs and the command's config", async () => {
    utimesSync(write('worker.json', JSON.stringify(buildSettings({ budgetFile }))), 0, 0);
    mkdirSync(join(home, 'demo'));
    write('demo/worker.json', JSON.stringify(buildSettings(undefined)));
    const instance = openInstance({ home });
    try {
      instance.publish({ ...temporal, taskQueuePrefix: 'medic', ports: { metrics: 1 }, processes: {} });
      const { claude } = await selectReasoner(
        { home, config: writeConfig(`{ ${GATEWAY}, budgetFile: budget.yaml }`) },
        {},
      );
      expect(claude).toEqual({ platform: expect.objectContaining({ type: 'gateway' }) });
    } finally {
      instance.close();
      rmSync(join(home, 'demo'), { recursive: true });
    }
  });

  it('uses the platform of the running instance in any folder', async () => {
    const claude = { platform: { type: 'gateway', url: 'https://llm.example.com' }, budgetFile } as const;
    write('worker.json', JSON.stringify(buildSettings(claude)));
    const instance = openInstance({ home });
    try {
      instance.publish({ ...temporal, taskQueuePrefix: 'medic', ports: { metrics: 1 }, processes: {} });
      expect(await selectReasoner({ home }, { ANTHROPIC_API_KEY: 'k' })).toEqual({
        reasoner: { kind: 'claude' },
        claude,
      });
    } finally {
      instance.close();
    }
  });
});
