import * as z from 'zod';
import { toOneLine } from '../../domain/text/plain-text.js';
import type { ParsedEvent } from './parsed-event.js';

const Payload = z.object({
  action: z.string().optional(),
  repository: z.object({ full_name: z.string() }).optional(),
  workflow_run: z
    .object({ name: z.string().nullish(), head_branch: z.string().nullish(), conclusion: z.string().nullish() })
    .optional(),
  deployment_status: z.object({ state: z.string() }).optional(),
  deployment: z.object({ environment: z.string(), sha: z.string() }).optional(),
  alert: z
    .object({
      number: z.number(),
      dependency: z.object({ package: z.object({ name: z.string(), ecosystem: z.string() }) }),
    })
    .optional(),
});
type Payload = z.infer<typeof Payload>;

/** Workflow conclusions that need no attention. */
const OK_CONCLUSIONS = ['success', 'neutral', 'skipped', 'cancelled', 'stale'];
/** Deployment states that are not a final result. */
const IN_PROGRESS_STATES = ['pending', 'queued', 'in_progress', 'inactive', 'waiting'];
/** Dependabot alert actions that need attention. */
const OPENED = ['created', 'reopened', 'reintroduced', 'auto_reopened'];

/**
 * Interprets a GitHub webhook.
 *
 * @param kind - The `X-GitHub-Event` header, or `null` if the payload was saved without it.
 * @returns `null` if the JSON is not a GitHub webhook.
 */
export function parseGithubWebhook(json: unknown, kind: string | null): ParsedEvent | null {
  const read = Payload.safeParse(json);
  if (!read.success) return null;
  const payload = read.data;
  const known = kind ?? (['workflow_run', 'deployment_status'] as const).find((key) => payload[key]) ?? null;
  const named = known ?? (payload.alert ? 'dependabot_alert' : null);
  if (named === null) return null;
  return named === 'ping' ? { quiet: 'the webhook is only a GitHub ping' } : interpretPayload(named, payload);
}

function interpretPayload(kind: string, payload: Payload): ParsedEvent {
  const repository = payload.repository?.full_name ?? 'no repository';
  const quiet = getIgnoreReason(payload);
  if (quiet !== null) return { quiet };
  const fields = { repository, ...getEventFields(payload) };
  const title = toOneLine(`${kind} of ${Object.values(fields).join(', ')}`, 200);
  return {
    event: { from: 'github', kind, fields, title },
    about: ['github', kind, ...getDedupKeys(payload, repository)].join(' '),
    // A successful deployment needs no action by default, because only metrics show how it affected the service, and
    // the webhook includes none.
    ...(payload.deployment_status?.state === 'success' && { isWell: 'the deployment completed' }),
  };
}

function getIgnoreReason({ action, workflow_run: run, deployment_status: status, alert }: Payload): string | null {
  if (run && !run.conclusion) return 'the workflow has not finished';
  if (run && OK_CONCLUSIONS.includes(run.conclusion ?? ''))
    return `the workflow finished with status ${run.conclusion}`;
  if (status && IN_PROGRESS_STATES.includes(status.state)) return `the deployment is ${status.state}`;
  if (alert && !OPENED.includes(action ?? '')) return `the alert was ${action}`;
  return null;
}

function getEventFields({
  workflow_run: run,
  deployment_status: status,
  deployment,
  alert,
}: Payload): Record<string, string> {
  if (run) return { workflow: run.name ?? '', branch: run.head_branch ?? '', conclusion: run.conclusion ?? '' };
  if (status) return { environment: deployment?.environment ?? '', state: status.state };
  if (alert) return { package: alert.dependency.package.name, ecosystem: alert.dependency.package.ecosystem };
  return {};
}

/**
 * Returns the parts of an event's deduplication key. Each deployed revision is a separate problem, but repeated
 * failures of a workflow are the same problem.
 */
function getDedupKeys({ workflow_run: run, deployment, alert }: Payload, repository: string): readonly string[] {
  if (run) return [repository, run.name ?? '', run.head_branch ?? ''];
  if (deployment) return [repository, deployment.environment, deployment.sha];
  return alert ? [repository, `${alert.number}`] : [repository];
}
