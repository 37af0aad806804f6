import { parse } from 'yaml';
import * as z from 'zod';
import type { Deployed } from '../../domain/agents/deploy-rule.js';
import type { Objective } from '../../domain/agents/objective.js';
import { oneLine } from '../../domain/text/plain-text.js';
import type { Material } from '../material.js';
import { timeOf } from '../series/dates.js';

/** A deploy, and what has to hold after it. */
export interface Deploy extends Deployed {
  /** Epoch ms. */
  readonly at: number;
  readonly revision: string;
  /** What ran before; `null`: not told. */
  readonly previous: string | null;
  /** The deploy itself says that it failed. */
  readonly hasFailed: boolean;
  readonly objectives: readonly Objective[];
}

const Name = z.union([z.string(), z.number()]).transform((name) => oneLine(`${name}`, 80));

/** YAML is read as text, as `revision: 1.20` is no number. */
const Bound = z.coerce.number().optional();

const Objectives = z.array(
  z
    .object({ series: z.string().min(1), query: z.string().min(1).optional(), below: Bound, above: Bound })
    .refine(({ below, above }) => below !== undefined || above !== undefined, {
      error: 'must say what is well: `below` or `above`',
    }),
);

/** Written by people or by a pipeline, in YAML or JSON. */
const Written = z.object({
  at: z
    .string()
    .transform(timeOf)
    .refine((at) => !Number.isNaN(at), { error: 'must be a time like `2026-12-24T10:00:00Z`' }),
  revision: Name,
  previous: Name.optional(),
  repository: Name.optional(),
  environment: Name.optional(),
  objectives: Objectives.default([]),
});

/** The webhook `deployment_status` of GitHub. */
const Status = z.object({
  deployment_status: z.object({ state: z.string(), created_at: z.string() }),
  deployment: z.object({ sha: z.string(), environment: z.string().optional() }),
  repository: z.object({ full_name: z.string() }).optional(),
});

/** What stands in a file that may tell of a deploy or of objectives, in JSON or YAML; `undefined`: nothing of that kind. */
export const writtenIn = ({ text }: Pick<Material, 'text'>, json: unknown): unknown => json ?? yamlOf(text);

/** `null`: it tells of no deploy. */
export function readDeploy(written: unknown): Deploy | null {
  const status = Status.safeParse(written);
  if (status.success) {
    const { deployment_status: told, deployment, repository } = status.data;
    return {
      ...{ at: Date.parse(told.created_at), revision: deployment.sha, previous: null, objectives: [] },
      ...{ repository: repository?.full_name, environment: deployment.environment },
      hasFailed: ['failure', 'error'].includes(told.state),
    };
  }
  const { data } = Written.safeParse(written);
  return data ? { ...data, previous: data.previous ?? null, hasFailed: false } : null;
}

/** Objectives that stand in a file of their own; `null`: it holds none. */
export const readObjectives = (written: unknown): readonly Objective[] | null =>
  z.object({ objectives: Objectives }).safeParse(written).data?.objectives ?? null;

/** What is wrong with something that was meant to tell of a deploy; `null`: it was not. */
export function whyNoDeploy(written: unknown): string | null {
  if (!z.object({ revision: z.unknown() }).safeParse(written).data?.revision) return null;
  const [issue] = Written.safeParse(written).error?.issues ?? [];
  return issue ? `\`${issue.path.join('.')}\` ${issue.message}` : null;
}

function yamlOf(text: string): unknown {
  if (!/^(?:at|revision|objectives):/m.test(text)) return undefined;
  try {
    return parse(text, { schema: 'failsafe' });
  } catch {
    return undefined;
  }
}
