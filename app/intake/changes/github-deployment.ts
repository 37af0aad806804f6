import * as z from 'zod';
import { instant } from '../../../src/domain/ids.js';
import { parseJsonOrUndefined } from '../../../src/domain/text/json.js';
import type { IntakeMessage } from '../intake-message.js';
import { logEverywhere, type ReportDeps, type ReportReceipt } from './log-report.js';

const Time = z.iso.datetime({ offset: true }).transform(Date.parse);
const Text = z.string().min(1).optional().catch(undefined);

/** What the `deployment` and `deployment_status` events have in common, and the status that only the second has. */
const Webhook = z.object({
  repository: z.object({ full_name: z.string() }),
  deployment: z.object({
    id: z.number(),
    sha: z.string(),
    ref: Text,
    environment: Text,
    created_at: Time,
    transient_environment: z.boolean().catch(false),
    creator: z.object({ login: Text }).catch({}),
    payload: z.object({ service: Text }).catch({}),
  }),
  deployment_status: z.object({ state: z.string(), created_at: Time, log_url: Text, target_url: Text }).optional(),
  workflow_run: z.object({ status: Text, html_url: Text }).catch({}),
});

/** In any other state, such as `waiting` for a reviewer or `inactive` after a later deployment, nothing changes. */
const OUTCOMES = new Map([
  ['created', 'was requested'],
  ['in_progress', 'started'],
  ['success', 'finished'],
  ['failure', 'failed'],
  ['error', 'failed'],
]);

/** Logs the first event that Medic receives of a deployment. Returns `undefined` for any other message. */
export async function logDeployment(message: IntakeMessage, deps: ReportDeps): Promise<ReportReceipt | undefined> {
  if (message.from !== 'github' || !['deployment', 'deployment_status'].includes(message.name)) return undefined;
  const { data } = Webhook.safeParse(parseJsonOrUndefined(message.text));
  if (!data) return undefined;
  const { repository, deployment, deployment_status: status, workflow_run: run } = data;
  const outcome = OUTCOMES.get(status?.state ?? (run.status === 'waiting' ? 'waiting' : 'created'));
  if (outcome === undefined || deployment.transient_environment) return undefined;
  const atMs = Math.min(status?.created_at ?? deployment.created_at, deps.now());
  const hasEnded = status !== undefined && status.state !== 'in_progress';
  const ref = deployment.ref && deployment.ref !== deployment.sha ? deployment.ref : deployment.sha.slice(0, 7);
  return logEverywhere(
    {
      key: `github ${repository.full_name} deployment ${deployment.id}`,
      at: instant(atMs),
      notBefore: hasEnded && deployment.created_at < atMs ? instant(deployment.created_at) : undefined,
      environment: deployment.environment,
      kind: 'release',
      source: 'GitHub',
      summary: `a deployment of ${repository.full_name} at ${ref} ${outcome}`,
      service: deployment.payload.service ?? repository.full_name.split('/').at(-1),
      revision: deployment.sha,
      author: deployment.creator.login,
      url: status?.log_url ?? status?.target_url ?? run.html_url,
    },
    deps,
  );
}
