import { parse } from 'yaml';
import * as z from 'zod';
import type { DeployScope } from '../../domain/agents/deploy-rule.js';
import type { Objective } from '../../domain/agents/objective.js';
import { toOneLine } from '../../domain/text/plain-text.js';
import type { InputFile } from '../input-file.js';
import { parseTimestamp } from '../series/dates.js';

export interface Deploy extends DeployScope {
  /** Time of the deploy, in epoch milliseconds. */
  readonly at: number;
  readonly revision: string;
  readonly previous: string | null;
  readonly hasFailed: boolean;
  readonly objectives: readonly Objective[];
}

const Name = z.union([z.string(), z.number()]).transform((name) => toOneLine(`${name}`, 80));

/** Coerced, because YAML values are parsed as text to keep `revision: 1.20` from becoming a number. */
const Bound = z.coerce.number({ error: 'must be a plain number, without a unit' }).optional();

const Objectives = z.array(
  z
    .object({ series: z.string().min(1), query: z.string().min(1).optional(), below: Bound, above: Bound })
    .refine(({ below, above }) => below !== undefined || above !== undefined, {
      error: 'must set a threshold: `below` or `above`',
    }),
);

/** A deploy description in YAML or JSON, written by hand or by a pipeline. */
const DeployFileSchema = z.object({
  at: z
    .string()
    .transform(parseTimestamp)
    .refine((at) => !Number.isNaN(at), { error: 'must be a time like `2026-12-24T10:00:00Z`' }),
  revision: Name,
  previous: Name.optional(),
  repository: Name.optional(),
  environment: Name.optional(),
  objectives: Objectives.default([]),
});

/** GitHub's `deployment_status` webhook. */
const DeploymentStatusSchema = z.object({
  deployment_status: z.object({ state: z.string(), created_at: z.string() }),
  deployment: z.object({ sha: z.string(), environment: z.string().optional() }),
  repository: z.object({ full_name: z.string() }).optional(),
});

/** Parses a file as YAML only if it is not valid JSON and may describe a deploy or objectives. */
export const parseJsonOrYaml = ({ text }: Pick<InputFile, 'text'>, json: unknown): unknown =>
  json ?? tryParseYaml(text);

export function readDeploy(written: unknown): Deploy | null {
  const status = DeploymentStatusSchema.safeParse(written);
  if (status.success) {
    const { deployment_status: deploymentStatus, deployment, repository } = status.data;
    return {
      at: Date.parse(deploymentStatus.created_at),
      revision: deployment.sha,
      previous: null,
      objectives: [],
      repository: repository?.full_name,
      environment: deployment.environment,
      hasFailed: ['failure', 'error'].includes(deploymentStatus.state),
    };
  }
  const { data } = DeployFileSchema.safeParse(written);
  return data ? { ...data, previous: data.previous ?? null, hasFailed: false } : null;
}

export const readObjectives = (written: unknown): readonly Objective[] | null =>
  z.object({ objectives: Objectives }).safeParse(written).data?.objectives ?? null;

/** Returns `null` if the input is valid or was not meant to describe a deploy. */
export function getDeployValidationError(written: unknown): string | null {
  const { data: fields } = z.record(z.string(), z.unknown()).safeParse(written);
  if (!fields?.revision && !fields?.objectives) return null;
  const schema = fields.revision ? DeployFileSchema : z.object({ objectives: Objectives });
  const [issue] = schema.safeParse(written).error?.issues ?? [];
  if (issue) return `\`${issue.path.join('.')}\` ${issue.message}`;
  // Allow unknown fields, which a pipeline may add for its own use. Reject an unknown field that contains thresholds,
  // because it is probably a misspelling of `objectives`.
  const stray = Object.keys(fields).find(
    (key) => key !== 'objectives' && /"(?:series|below|above)":/.test(JSON.stringify(fields[key])),
  );
  return stray === undefined
    ? null
    : `\`${toOneLine(stray, 40)}\` is not a known key: list thresholds under \`objectives\``;
}

function tryParseYaml(text: string): unknown {
  if (!/^[ \t]*["']?(?:at|revision|objectives)["']? ?:/m.test(text)) return undefined;
  try {
    return parse(text, { schema: 'failsafe' });
  } catch {
    return undefined;
  }
}
