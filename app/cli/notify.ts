import { randomUUID } from 'node:crypto';
import type { HttpTarget, NotesTarget, NotifyTarget } from '../../src/config/notify.js';
import { readSecret } from '../../src/config/secret-source.js';
import type { SlackAppConfig } from '../../src/config/slack.js';
import { formatErrorLine, MedicError } from '../../src/domain/errors.js';
import { instant } from '../../src/domain/ids.js';
import type { Notification } from '../../src/domain/ticket/notification.js';
import { checkNotesAccess } from '../../src/notify/pagerduty-notes.js';
import { postNotification } from '../../src/notify/post.js';
import { buildNotifyRequest } from '../../src/notify/request.js';
import { loadMedicConfig } from '../config/medic.js';
import { resolveConfigFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import { printJson, type Screen } from './screen.js';
import { printTable } from './table.js';

export interface NotifyOptions {
  readonly config?: string;
  readonly json?: boolean;
}

interface NotifyTestResult {
  readonly target: string;
  readonly type: NotifyTarget['type'];
  readonly state: 'ok' | 'fix' | 'unreachable';
  readonly seen: string;
}

const TIMEOUT_MS = 10_000;

/** Implements `medic config test-notify`. Sends one notification to each target in medic.yaml and prints the responses. */
export async function testNotify({ config, json }: NotifyOptions, screen: Screen): Promise<number> {
  const { notify, slack } = await loadMedicConfig(resolveConfigFile(config));
  const tested = await Promise.all(notify.map((target) => testTarget(target, slack)));
  if (json) printJson(screen, 'notify-test', tested);
  else if (tested.length === 0) screen.err('no notification targets: medic.yaml has no `notify` section');
  else
    printTable(screen, {
      heads: ['TARGET', 'TYPE', 'STATE', 'DETAILS'],
      rows: tested.map((each) => [each.target, each.type, each.state, each.seen]),
    });
  if (tested.some(({ state }) => state === 'fix')) return EXIT.findings;
  return tested.some(({ state }) => state === 'unreachable') ? EXIT.connection : EXIT.ok;
}

async function testTarget(target: NotifyTarget, app: SlackAppConfig | undefined): Promise<NotifyTestResult> {
  const result = await (target.type === 'slack-app'
    ? postTestMessage(app, target.channel)
    : sendTestNotification(target));
  return { target: target.name, type: target.type, ...result };
}

async function postTestMessage(app: SlackAppConfig | undefined, channel: string) {
  if (!app) throw new Error('internal error: medic.yaml has a `slack-app` target but no `slack` section');
  const { checkChannel } = await import('../slack/check.js');
  return checkChannel({ app, channel, env: process.env, notification: buildTestNotification(Date.now()) });
}

async function sendTestNotification(
  target: HttpTarget | NotesTarget,
): Promise<Pick<NotifyTestResult, 'state' | 'seen'>> {
  try {
    const now = Date.now();
    const secret = (source: Parameters<typeof readSecret>[0]) => readSecret(source, process.env);
    if (target.type === 'pagerduty-notes')
      return await checkNotesAccess({ ...target, token: await secret(target.token) });
    const request = await buildNotifyRequest({ target, notification: buildTestNotification(now), secret, now });
    const delivery = await postNotification({ request, withinMs: TIMEOUT_MS, signal: new AbortController().signal });
    if (delivery.outcome === 'delivered') return { state: 'ok', seen: `responded with ${delivery.status}` };
    return { state: delivery.outcome === 'refused' ? 'fix' : 'unreachable', seen: delivery.why };
  } catch (error) {
    if (error instanceof MedicError) return { state: 'fix', seen: formatErrorLine(error) };
    throw error;
  }
}

/** Has the form of a "ticket closed" notification, so that it leaves no open alert in PagerDuty. */
const buildTestNotification = (now: number): Notification => ({
  event: `test.${randomUUID()}`,
  kind: 'closed',
  at: instant(now),
  ticket: null,
  severity: 'info',
  title: 'medic: this is a test',
  text: 'This test notification was sent by `./medic config test-notify`. Nothing is wrong.',
  next: './medic doctor',
});
