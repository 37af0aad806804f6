import { existsSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import type { HttpTarget, NotesTarget } from '../../../src/config/notify.js';
import { readSecret, type SecretSource } from '../../../src/config/secret-source.js';
import { MedicError } from '../../../src/domain/errors.js';
import { type Finding, fix, formatFindingError, ok, runDoctorCheck, unreachable } from '../../../src/domain/finding.js';
import { describePortFailure, probePort } from '../../../src/host/probe-port.js';
import { checkNotesAccess } from '../../../src/notify/pagerduty-notes.js';
import { parseAddress } from '../../../src/subject/address.js';
import type { Env } from '../../../src/util/env.js';
import { openKeyring } from '../../client/payload-keys.js';
import { readTemporalEndpoint } from '../../client/temporal-env.js';
import type { MedicConfig } from '../../config/medic.js';
import { isTemporalResponding } from '../../instance/process/dev-server.js';
import { readConnectorKey } from '../../slack/identity.js';
import { type ClaudeCheckDeps, claudeFindings } from './claude.js';
import { type CheckScope, checkSecret } from './secrets.js';

/** Minimum free space for the evidence store, which keeps ticket evidence for years. */
const MIN_FREE_BYTES = 1024 ** 3;
const CONNECT_TIMEOUT_MS = 5_000;

/** Checks what the user must provide: files, secrets and connectivity. Sends no notifications. */
export async function installationFindings({
  home,
  config,
  ...deps
}: ClaudeCheckDeps & { readonly home: string; readonly config: MedicConfig }): Promise<Finding[]> {
  const { env, reach } = deps;
  return [
    await evidenceFinding(home),
    ...(await claudeFindings(config.claude ?? {}, deps)),
    ...(env.MEDIC_PAYLOAD_KEYS_FILE ? [await runDoctorCheck('payload keys', () => describePayloadKeys(env))] : []),
    ...(reach === 'files' ? [] : await temporalFindings(env)),
    ...(await Promise.all(
      config.notify.flatMap((target) => (target.type === 'slack-app' ? [] : targetFinding(target, env, reach))),
    )),
    ...(await slackFindings(config, env, reach)),
    ...(config.intake ? [await secretFinding('intake', config.intake.token, env, reach)] : []),
    ...alertPagingFindings(config),
  ];
}

/** Tells a team that uses PagerDuty if nothing that Medic finds out about an alert would get there. */
function alertPagingFindings({ intake, tools, notify, waits }: MedicConfig): Finding[] {
  const types = notify.map(({ type }) => type);
  const isRelevant = (intake || tools?.alertmanager) && (intake?.pagerduty || types.includes('pagerduty'));
  if (!isRelevant || waits.pageForAlerts || types.includes('pagerduty-notes')) return [];
  const seen =
    'findings about alerts do not reach PagerDuty: add a `notify` target with `type: pagerduty-notes`, or set `waits.pageForAlerts` if your alerts reach only Medic';
  return [{ check: 'PagerDuty notes', state: 'absent', seen }];
}

async function evidenceFinding(home: string): Promise<Finding> {
  let folder = resolve(home);
  while (!existsSync(folder)) folder = dirname(folder);
  const { bavail, bsize } = await statfs(folder);
  const free = bavail * bsize;
  const freeSpaceText = `${(free / 1024 ** 3).toFixed(1)} GiB free`;
  return free < MIN_FREE_BYTES
    ? fix('evidence store', `${freeSpaceText}: free up disk space, or move Medic's home directory (--home)`)
    : ok('evidence store', freeSpaceText);
}

function describePayloadKeys(env: Env): string {
  const { active, all } = openKeyring(env)();
  const readable = all.map(({ id }) => id).join(', ') || 'none';
  return `${active ? `encrypting with ${active.id}` : 'not encrypting'}; keys that can decrypt: ${readable}`;
}

async function temporalFindings(env: Env): Promise<Finding[]> {
  const endpoint = readTemporalEndpoint(env);
  if (endpoint === null) return [];
  const endpointText = `${endpoint.address}, namespace ${endpoint.namespace}`;
  if (await isTemporalResponding(endpoint)) return [ok('TEMPORAL_ADDRESS', endpointText)];
  return [
    unreachable(
      'TEMPORAL_ADDRESS',
      `${endpointText} is not responding: check the address, namespace, TLS settings and key`,
    ),
  ];
}

const secretFinding = (name: string, source: SecretSource, env: Env, reach: CheckScope): Promise<Finding> =>
  checkSecret(name, reach, async () => {
    await readSecret(source, env);
    return `the token is in ${source.env ?? source.file}`;
  });

async function targetFinding(target: HttpTarget | NotesTarget, env: Env, reach: CheckScope): Promise<Finding> {
  const name = `notify ${target.name}`;
  if (reach === 'files')
    return checkSecret(name, reach, async () => {
      await resolveTargetAddress(target, env);
      return "the notification target's secret is readable";
    });
  try {
    if (target.type === 'pagerduty-notes')
      return { check: name, ...(await checkNotesAccess({ ...target, token: await readSecret(target.token, env) })) };
    const address = await resolveTargetAddress(target, env);
    if (!URL.canParse(address)) return fix(name, "the notification target's secret is not a valid URL");
    const url = new URL(address);
    const port = url.port || (url.protocol === 'https:' ? '443' : '80');
    const hostAndPort = `${url.hostname}:${port}`;
    const result = await probePort(parseAddress(hostAndPort), { timeoutMs: CONNECT_TIMEOUT_MS });
    return result.kind === 'open'
      ? ok(name, `${hostAndPort} is reachable; \`./medic config test-notify\` sends a test notification`)
      : unreachable(name, `${hostAndPort} ${describePortFailure(result)}`);
  } catch (error) {
    return fix(name, formatFindingError(error));
  }
}

/** Reads the target's secret even if the address does not need it, so that a missing secret is detected. */
async function resolveTargetAddress(target: HttpTarget | NotesTarget, env: Env): Promise<string> {
  switch (target.type) {
    case 'slack':
      return readSecret(target.address, env);
    case 'webhook':
      await readSecret(target.secret, env);
      return target.url;
    case 'pagerduty-notes':
      await readSecret(target.token, env);
      return target.url;
    case 'pagerduty':
      await readSecret(target.routingKey, env);
      return target.url;
  }
}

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
