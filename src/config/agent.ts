import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import * as z from 'zod';
import type { Agent } from '../domain/agents/agent.js';
import { SOURCES } from '../domain/dispatch/event.js';
import { checkNames, type KnownNames } from './check-names.js';
import { Duration } from './duration.js';
import { splitFrontMatter } from './front-matter.js';
import { parseYaml, readConfigText } from './yaml-file.js';

const StringList = z.union([
  z
    .string()
    .min(1)
    .transform((word) => [word]),
  z.array(z.string().min(1)).min(1),
]);

const Triggers = z
  .array(
    z
      .strictObject({
        from: z.enum(SOURCES),
        kind: StringList.optional(),
        when: z.record(z.string(), StringList).optional(),
      })
      .describe('a trigger'),
  )
  .optional();

const Limit = z.int().min(0);

const FrontMatter = z
  .strictObject({
    name: z.string().regex(/^[a-z][a-z0-9-]*$/, { error: 'must be a lowercase name with hyphens' }),
    version: z.int().min(1),
    subject: z.string().min(1).optional(),
    triggers: Triggers,
    actions: z.array(z.string().min(1)).optional(),
    looks: z
      .strictObject({ apis: z.array(z.string().min(1)), programs: z.array(z.string().min(1)) })
      .describe("an agent's query scope"),
    limits: z
      .strictObject({
        turns: Limit.min(1),
        looks: Limit,
        acts: Limit,
        tokens: Limit,
        usd: z.number().min(0),
        wall: Duration,
      })
      .describe("an agent's limits"),
  })
  .describe('an agent');

/** An agent loaded from its file. `warnings` lists any references in its front matter to names that do not exist. */
export type LoadedAgent = Agent & { readonly warnings?: readonly string[] };

const RUNBOOK = 'runbook.md';

/** Version 0.1 used `agents/NAME.md`. That maps to `agents/NAME/runbook.md`, unless the old file exists. */
export function resolveAgentFile(path: string): string {
  const inFolder = join(dirname(path), basename(path, '.md'), RUNBOOK);
  return !existsSync(path) && existsSync(inFolder) ? inFolder : path;
}

export async function listAgentNames(folder: string): Promise<readonly string[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  const names = entries.flatMap(({ name }) => (existsSync(join(folder, name, RUNBOOK)) ? [name] : []));
  const files = entries.flatMap(({ name }) =>
    name.endsWith('.md') && name !== 'README.md' ? [basename(name, '.md')] : [],
  );
  return [...new Set([...names, ...files])].sort();
}

/**
 * Loads `agents/<name>/runbook.md`. Scope and limits are in the front matter between two `---` lines, followed by the
 * runbook. The front matter is data and is never executed. Throws `MEDIC_CONFIG_*` with file, line and column.
 */
export async function loadAgent(requestedName: string, known: KnownNames = {}): Promise<LoadedAgent> {
  const path = resolveAgentFile(requestedName);
  const { text, sha256 } = await readConfigText(path);
  const { head, body } = splitFrontMatter(path, text);
  const written = { path, text: head, firstLine: 2 };
  const { limits, ...scope } = parseYaml(written, buildFrontMatterSchema(getAgentName(path)));
  const warnings = checkNames(written, [
    ...(scope.subject === undefined
      ? []
      : [{ name: scope.subject, path: ['subject'], what: 'a service type', known: known.types }]),
    ...(scope.actions ?? []).map((name, at) => ({
      name,
      path: ['actions', at],
      what: 'the name of an action',
      known: known.actions,
    })),
  ]);
  const { wall, ...counted } = limits;
  const actions = scope.actions ?? (scope.subject === undefined ? [] : undefined);
  const agent = { ...scope, actions, limits: { ...counted, wallMs: wall }, sha256, runbook: body.trim() };
  return warnings.length > 0 ? { ...agent, warnings } : agent;
}

export const getAgentName = (path: string): string =>
  basename(basename(path) === RUNBOOK ? dirname(path) : path, '.md');

/** The name must match the file name, or an agent would have one name in policy and another in output. */
const buildFrontMatterSchema = (name: string) =>
  FrontMatter.refine((head) => head.name === name, {
    path: ['name'],
    error: `must be \`${name}\` to match the file name`,
  });

const FILE_AGENTS = ['ci-health', 'cost-monitoring', 'deploy-verification', 'dependency-triage'] as const;
export type FileAgent = (typeof FILE_AGENTS)[number];

/** Checks whether an agent analyses input files rather than live services. */
export const isFileAgent = (agent: string): agent is FileAgent => FILE_AGENTS.some((name) => name === agent);
