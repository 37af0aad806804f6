import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { slackFindings } from '../../../app/cli/doctor/installation.js';
import { testNotify } from '../../../app/cli/notify.js';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { protectConfiguredFiles } from '../../../app/worker/protected-files.js';
import { APP_TOKEN, BOT_TOKEN, CHANNEL } from '../../support/slack.js';
import { createMockScreen } from '../cli/mock-screen.js';
import { ENV, withMockSlack } from './fixtures.js';

const setup = withMockSlack();
const OTHER_KEY = `ed25519:${'A'.repeat(43)}`;

async function writeConfig(slack: object | null = {}, rest: object = {}): Promise<string> {
  const path = join(setup.home, 'medic.yaml');
  const config = {
    version: 1,
    ...(slack && { slack: { ...setup.app, identity: 'slack.json', ...slack } }),
    notify: [{ name: 'chat', type: 'slack-app', channel: CHANNEL }],
    people: [{ name: 'ana', slack: 'U0ANA', roles: ['oncall'] }],
    roles: { oncall: { approve: ['reversible'], subjects: ['all'] } },
    ...rest,
  };
  await writeFile(path, JSON.stringify(config, null, 2));
  return path;
}

describe('the slack section of medic.yaml', () => {
  it("makes the connector's key the one that attestations are checked against", async () => {
    expect((await loadMedicConfig(await writeConfig())).authority.slackKey).toBe(setup.app.key);
  });

  it.each([
    ['a channel without the app', null, {}, 'top-level `slack` section'],
    ['plain HTTP to another machine', { apiUrl: 'http://slack.example.com/api/' }, {}, 'must be an https URL'],
    ['a token in the file', { botToken: BOT_TOKEN }, {}, 'botToken'],
    ['a channel name', {}, { notify: [{ name: 'chat', type: 'slack-app', channel: '#db' }] }, 'channel ID'],
    [
      "a person's key",
      { key: OTHER_KEY },
      { people: [{ name: 'ana', key: OTHER_KEY, roles: ['oncall'] }] },
      'separate key',
    ],
  ])('refuses %s', async (_what, slack, rest, message) => {
    await expect(loadMedicConfig(await writeConfig(slack, rest))).rejects.toThrow(message);
  });

  it('puts the key and token files out of reach of commands', async () => {
    const configFile = await writeConfig({ botToken: { file: 'bot-token' } });
    const { ownPaths } = await protectConfiguredFiles({ configFile, ownPaths: ['/opt/medic'] });
    expect(ownPaths).toEqual(['/opt/medic', setup.app.identity, join(setup.home, 'bot-token')]);
  });
});

describe('doctor', () => {
  const check = async (path: string, env: Record<string, string> = ENV, reach: 'files' | 'everything' = 'everything') =>
    slackFindings(await loadMedicConfig(path), env, reach);

  it('checks the tokens, the channel and the members without posting', async () => {
    expect(await check(await writeConfig())).toMatchObject([{ state: 'ok' }, { state: 'ok' }]);
    expect(setup.slack.messages).toEqual([]);
    expect((await check(await writeConfig({}, { people: [] })))[1]).toMatchObject({ state: 'fix' });
  });

  it.each([
    ['swapped tokens', {}, { BOT: APP_TOKEN, APP: BOT_TOKEN }, 'not swapped'],
    ['a wrong bot token', {}, { ...ENV, BOT: 'wrong' }, 'botToken in C0MEDIC: Slack returned invalid_auth'],
    ['a missing token', {}, { BOT: BOT_TOKEN }, 'MEDIC_SECRET_MISSING'],
    ['a key that does not match the key file', { key: OTHER_KEY }, ENV, 'MEDIC_IDENTITY_UNREADABLE'],
  ])('reports %s', async (_what, slack, env, seen) => {
    const [finding] = await check(await writeConfig(slack), env);
    expect(finding).toMatchObject({ state: 'fix', seen: expect.stringContaining(seen) });
  });

  it('makes no request when offline', async () => {
    expect((await check(await writeConfig(), {}, 'files'))[0]).toMatchObject({ state: 'absent' });
    expect(setup.slack.calls).toEqual([]);
  });
});

describe('medic config test-notify', () => {
  it('posts one message with tokens from files, and exits with 4 if Slack is down', async () => {
    await writeFile(join(setup.home, 'bot'), BOT_TOKEN);
    await writeFile(join(setup.home, 'app'), APP_TOKEN);
    const config = await writeConfig({ botToken: { file: 'bot' }, appToken: { file: 'app' } });
    expect(await testNotify({ config }, createMockScreen().screen)).toBe(0);
    setup.slack.fail('chat.postMessage', 'down');
    expect(await testNotify({ config }, createMockScreen().screen)).toBe(4);
    expect(setup.slack.messages).toMatchObject([{ text: 'medic: this is a test' }]);
  });
});
