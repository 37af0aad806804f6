import { existsSync } from 'node:fs';
import { readSecret } from '../../../src/config/secret-source.js';
import { MedicError } from '../../../src/domain/errors.js';
import { type Finding, fix, ok } from '../../../src/domain/finding.js';
import type { Env } from '../../../src/util/env.js';
import type { MedicConfig } from '../../config/medic.js';
import { readConnectorKey } from '../../slack/identity.js';
import { type CheckScope, checkSecret } from './secrets.js';

/** Checks the Slack app and each of its channels. Posts nothing. */
export async function slackFindings(config: MedicConfig, env: Env, reach: CheckScope): Promise<Finding[]> {
  const { slack: app, notify } = config;
  if (!app) return [];
  const targets = notify.filter((target) => target.type === 'slack-app');
  if (targets.length === 0) return [fix('slack', 'no channel is set: add a `notify` target with `type: slack-app`')];
  const files = () =>
    checkSecret('slack', reach, async () => {
      for (const token of [app.botToken, app.appToken]) await readSecret(token, env);
      if (!existsSync(app.identity)) throw new MedicError('MEDIC_SECRET_MISSING', `the file ${app.identity}`);
      await readConnectorKey(app);
      return 'the bot token, the app token and the key that signs Slack approvals are readable';
    });
  if (reach === 'files') return [await files(), describeMembers(config)];
  const { checkChannel } = await import('../../slack/check.js');
  const channels = targets.map(async ({ name, channel }) => ({
    check: `notify ${name}`,
    ...(await checkChannel({ app, channel, env })),
  }));
  return [...(await Promise.all(channels)), describeMembers(config)];
}

function describeMembers({ authority }: MedicConfig): Finding {
  const names = authority.people.filter(({ slack }) => slack).map(({ name }) => name);
  return names.length > 0
    ? ok('slack members', `${names.join(', ')} can respond to tickets in Slack`)
    : fix(
        'slack members',
        'no one can approve or deny plans in Slack: add a `slack` member ID to each person under `people`',
      );
}
