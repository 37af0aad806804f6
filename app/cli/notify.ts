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
import { formatCliCommand } from './format-command.js';
import { printJson, type Screen } from './screen.js';
import { printTable } from './table.js';

export interface NotifyOptions {
  readonly config?: string;
  readonly json?: boolean;
  /** The name of the one target that gets a real page. */
  readonly page?: string;
}

interface NotifyTestResult {
  readonly target: string;
  readonly type: NotifyTarget['type'];
  readonly state: 'ok' | 'fix' | 'unreachable';
  readonly seen: string;
}

type Outcome = Pick<NotifyTestResult, 'state' | 'seen'>;

const TIMEOUT_MS = 10_000;
/** Every test has this `about`, and so the same alert in PagerDuty. A plain test therefore resolves a test page. */
const ABOUT = 'test-page';
const PAGE_KINDS = ['escalated', 'needs-you', 'trouble'] as const;

/**
 * Implements `medic config test-notify`. Sends one notification to each target in medic.yaml and prints the responses.
 * It pages no one unless `page` is set.
 */
export async function testNotify({ config, json, page }: NotifyOptions, screen: Screen): Promise<number> {
  const { notify, slack } = await loadMedicConfig(resolveConfigFile(config));
  const targets = page === undefined ? notify : [findPagedTarget(notify, page)];
  const tested = await Promise.all(
    targets.map(async (target): Promise<NotifyTestResult> => {
      const outcome = await (page === undefined
        ? send(target, slack, buildTestNotification())
        : sendPage(target, slack));
      return { target: target.name, type: target.type, ...outcome };
    }),
  );
  if (json) printJson(screen, 'notify-test', tested);
  else if (tested.length === 0) screen.err('no notification targets: medic.yaml has no `notify` section');
  else
    printTable(screen, {
      heads: ['TARGET', 'TYPE', 'STATE', 'DETAILS'],
      rows: tested.map((each) => [each.target, each.type, each.state, each.seen]),
    });
  const accepted = tested.filter(({ state }) => state === 'ok');
  if (!json) for (const line of describeNextStep(accepted, { config, page })) screen.err(line);
  if (tested.some(({ state }) => state === 'fix')) return EXIT.findings;
  return tested.some(({ state }) => state === 'unreachable') ? EXIT.connection : EXIT.ok;
}

/** A target that accepts a request has not shown that anyone's phone rings. */
function describeNextStep(accepted: readonly NotifyTestResult[], { config, page }: NotifyOptions): string[] {
  const command = (flags: string) => `\`${formatCliCommand(`config test-notify${flags}`, { config })}\``;
  if (page !== undefined)
    return accepted.map(
      () => `Check that the page reached whoever is on call. Then resolve it, or run ${command('')}.`,
    );
  const pager = accepted.find(({ type }) => type === 'pagerduty') ?? accepted.find(({ type }) => type === 'webhook');
  return pager ? [`This test sent no page. To send a real one, run ${command(` --page ${pager.target}`)}.`] : [];
}

function findPagedTarget(targets: readonly NotifyTarget[], name: string): NotifyTarget {
  const pagers = targets.filter(({ type }) => type !== 'pagerduty-notes');
  const found = pagers.find((target) => target.name === name);
  if (found) return found;
  throw new MedicError(
    'MEDIC_USAGE',
    `--page: medic.yaml has no notification target named \`${name}\` that can page`,
    pagers.length > 0 ? `Use one of ${pagers.map((one) => one.name).join(', ')}.` : 'Add one under `notify`.',
  );
}

/** Uses a kind that the target takes, so that the receiver routes the test as it would a real page. */
async function sendPage(target: NotifyTarget, app: SlackAppConfig | undefined): Promise<Outcome> {
  const kind = PAGE_KINDS.find((one) => target.on.includes(one));
  if (!kind) return { state: 'fix', seen: `it gets no pages, because its \`on\` has none of ${PAGE_KINDS.join(', ')}` };
  // An earlier test page may still be acknowledged, and PagerDuty would then page no one.
  const cleared = target.type === 'pagerduty' ? await send(target, app, buildTestNotification()) : null;
  if (cleared && cleared.state !== 'ok') return cleared;
  return send(target, app, {
    ...buildTestNotification(),
    kind,
    severity: 'critical',
    title: 'medic: this is a test page',
    text: 'This test page was sent by `./medic config test-notify --page`. Nothing is wrong, so you can resolve it.',
  });
}

async function send(target: NotifyTarget, app: SlackAppConfig | undefined, notification: Notification) {
  if (target.type !== 'slack-app') return sendOverHttp(target, notification);
  if (!app) throw new Error('internal error: medic.yaml has a `slack-app` target but no `slack` section');
  const { checkChannel } = await import('../slack/check.js');
  return checkChannel({ app, channel: target.channel, env: process.env, notification });
}

async function sendOverHttp(target: HttpTarget | NotesTarget, notification: Notification): Promise<Outcome> {
  try {
    const secret = (source: Parameters<typeof readSecret>[0]) => readSecret(source, process.env);
    if (target.type === 'pagerduty-notes')
      return await checkNotesAccess({ ...target, token: await secret(target.token) });
    const request = await buildNotifyRequest({ target, notification, secret, now: Date.now() });
    const delivery = await postNotification({ request, withinMs: TIMEOUT_MS, signal: new AbortController().signal });
    if (delivery.outcome === 'delivered') return { state: 'ok', seen: `responded with ${delivery.status}` };
    return { state: delivery.outcome === 'refused' ? 'fix' : 'unreachable', seen: delivery.why };
  } catch (error) {
    if (error instanceof MedicError) return { state: 'fix', seen: formatErrorLine(error) };
    throw error;
  }
}

/** Has the form of a "ticket closed" notification, so that it leaves no open alert in PagerDuty. */
const buildTestNotification = (): Notification => ({
  event: `test.${randomUUID()}`,
  kind: 'closed',
  at: instant(Date.now()),
  ticket: null,
  about: ABOUT,
  severity: 'info',
  title: 'medic: this is a test',
  text: 'This test notification was sent by `./medic config test-notify`. Nothing is wrong.',
  next: './medic doctor',
});
