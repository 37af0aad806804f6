import * as z from 'zod';
import { toOneLine } from '../../domain/text/plain-text.js';
import type { ParsedEvent } from './parsed-event.js';

/** The data extracted from a GitHub webhook. `quiet` is the reason to ignore a webhook that needs no action. */
type Details =
  | { readonly quiet: string }
  | {
      readonly fields: Readonly<Record<string, string>>;
      /** The parts of the deduplication key. */
      readonly keys: readonly string[];
      readonly isWell?: string;
    };

const OK_CONCLUSIONS = ['success', 'neutral', 'skipped', 'cancelled', 'stale'];
const IN_PROGRESS_STATES = ['pending', 'queued', 'in_progress', 'inactive', 'waiting'];
/** Values of `action` in a security alert webhook that mean that the alert needs attention. */
const OPENED = [
  'created',
  'reopened',
  'reopened_by_user',
  'auto_reopened',
  'reintroduced',
  'appeared_in_branch',
  'publicly_leaked',
];

/** Events are deduplicated by workflow and branch, so that repeated failures count as one problem. */
const WorkflowRun = z
  .object({
    workflow_run: z.object({
      name: z.string().nullish(),
      head_branch: z.string().nullish(),
      conclusion: z.string().nullish(),
    }),
  })
  .transform(({ workflow_run: { name, head_branch, conclusion } }): Details => {
    if (!conclusion) return { quiet: 'the workflow has not finished' };
    if (OK_CONCLUSIONS.includes(conclusion)) return { quiet: `the workflow finished with status ${conclusion}` };
    const [workflow, branch] = [name ?? '', head_branch ?? ''];
    return { fields: { workflow, branch, conclusion }, keys: [workflow, branch] };
  });

/** Events are deduplicated by environment and commit, so that each revision is handled separately. */
const DeploymentStatus = z
  .object({
    deployment_status: z.object({ state: z.string() }),
    deployment: z.object({ environment: z.string(), sha: z.string() }).optional(),
  })
  .transform(({ deployment_status: { state }, deployment }): Details => {
    if (IN_PROGRESS_STATES.includes(state)) return { quiet: `the deployment is ${state}` };
    return {
      fields: { environment: deployment?.environment ?? '', state },
      keys: deployment ? [deployment.environment, deployment.sha] : [],
      // A successful deployment needs no action by default. Judging its effect on the service requires metrics, and the
      // webhook has none.
      ...(state === 'success' && { isWell: 'the deployment completed' }),
    };
  });

/** `fields` extracts the relevant fields from the payload's `alert` object. */
const securityAlert = (fields: z.ZodType<Record<string, string>>) =>
  z
    .object({ action: z.string().optional(), alert: z.looseObject({ number: z.number() }) })
    .transform(({ action, alert }, context): Details => {
      const read = fields.safeParse(alert);
      if (!read.success) {
        context.addIssue({ code: 'custom', message: 'the alert does not have the fields of this event type' });
        return z.NEVER;
      }
      if (!OPENED.includes(action ?? '')) return { quiet: `the alert was ${action}` };
      return { fields: read.data, keys: [`${alert.number}`] };
    });

/**
 * Payload schemas by GitHub event type. Different event types use the same key names, so a payload is parsed only with
 * the schema for its type. If the `X-GitHub-Event` header is missing, the first schema that matches determines the
 * type. The order therefore matters: the payload of a deployment made by a workflow also includes `workflow_run`.
 */
const EVENTS = new Map<string, z.ZodType<Details>>([
  ['deployment_status', DeploymentStatus],
  ['workflow_run', WorkflowRun],
  [
    'dependabot_alert',
    securityAlert(
      z
        .object({ dependency: z.object({ package: z.object({ name: z.string(), ecosystem: z.string() }) }) })
        .transform(({ dependency }) => ({ package: dependency.package.name, ecosystem: dependency.package.ecosystem })),
    ),
  ],
  [
    'code_scanning_alert',
    securityAlert(
      z
        .object({ rule: z.object({ id: z.string(), severity: z.string().nullish() }) })
        .transform(({ rule }) => ({ rule: rule.id, severity: rule.severity ?? '' })),
    ),
  ],
  ['secret_scanning_alert', securityAlert(z.object({ secret_type: z.string() }))],
]);

const Envelope = z.object({ repository: z.object({ full_name: z.string() }).nullish().catch(null) });

/**
 * Interprets a GitHub webhook. An event that Medic has no schema for is identified by its type and repository.
 *
 * @param kind - The `X-GitHub-Event` header, or `null` if the payload was saved without it.
 * @returns `null` if the JSON is not a GitHub webhook.
 */
export function parseGithubWebhook(json: unknown, kind: string | null): ParsedEvent | null {
  const envelope = Envelope.safeParse(json);
  if (!envelope.success) return null;
  const named = kind ?? [...EVENTS].find(([, schema]) => schema.safeParse(json).success)?.[0];
  if (named === undefined) return null;
  if (named === 'ping') return { quiet: 'the webhook is only a GitHub ping' };
  const details = EVENTS.get(named)?.safeParse(json).data ?? { fields: {}, keys: [] };
  if ('quiet' in details) return details;
  const repository = envelope.data.repository?.full_name ?? 'no repository';
  const fields = { repository, ...details.fields };
  const title = toOneLine(`${named} of ${Object.values(fields).join(', ')}`, 200);
  return {
    event: { from: 'github', kind: named, fields, title },
    about: ['github', named, repository, ...details.keys].join(' '),
    ...(details.isWell !== undefined && { isWell: details.isWell }),
  };
}
