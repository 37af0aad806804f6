import { readFileSync } from 'node:fs';
import type { Command } from '@commander-js/extra-typings';
import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { InMemoryTransport } from '@modelcontextprotocol/sdk/inMemory.js';
import * as z from 'zod';
import { EXIT, getExitCode } from '../../app/cli/exit-codes.js';
import { createMcpServer } from '../../app/cli/mcp/server.js';
import { toCanonical } from '../../app/cli/old-spellings.js';
import { createProgram } from '../../app/cli/program.js';
import { buildMedicConfigSchema } from '../../app/config/medic.js';
import { createTrialActivities } from '../../app/eval/run-trial.js';
import { createMainActivities, createWatchQueueActivities } from '../../app/worker/activities.js';
import { ERRORS, type ErrorCode } from '../../src/domain/errors.js';
import { registerBudgetMetrics } from '../../src/telemetry/budget-metrics.js';
import { createMetrics } from '../../src/telemetry/metrics.js';
import { listKnownTypes } from '../../subjects/registry.js';
import * as workflows from '../../workflows/all.js';
import { MESSAGES, QUERIES, SEARCH_ATTRIBUTES } from '../../workflows/contract.js';
import { listLibraryTypes, listLibraryValues } from './current-library.js';
import { filterServedPaths, listApiKeys, listWebRoutes } from './current-routes.js';
import { WORKFLOW_BUNDLE } from './fixtures.js';
import { listSchemaKeys } from './schema-keys.js';

/**
 * Lists this build's names that must stay backward compatible, such as commands, error codes and metrics. The keys
 * match those of `names.json`.
 */
export const CURRENT_NAMES = {
  commands: filterAcceptedCommands,
  exitCodes: () => Object.values(EXIT).map(String),
  errorCodes: () => (Object.keys(ERRORS) as ErrorCode[]).map((code) => `${code} exits ${getExitCode(code)}`),
  metrics: listMetrics,
  settings: () => listSchemaKeys(z.toJSONSchema(buildMedicConfigSchema(), { io: 'input', unrepresentable: 'any' }), ''),
  mcpTools: listMcpTools,
  workflowTypes: () => Object.keys(workflows),
  activities: () =>
    [createMainActivities, createWatchQueueActivities, createTrialActivities].flatMap((create) =>
      Object.keys(create(unusedDependency())),
    ),
  signalsAndUpdates: () => Object.values(MESSAGES),
  queries: () => Object.values(QUERIES),
  searchAttributes: () => [...SEARCH_ATTRIBUTES],
  patchIds: listPatchIds,
  subjectIds: listSubjectIds,
  webRoutes: listWebRoutes,
  apiKeys: listApiKeys,
  intakeAndMetricsPaths: filterServedPaths,
  libraryValues: listLibraryValues,
  libraryTypes: listLibraryTypes,
} satisfies Record<string, (released: readonly string[]) => string[] | Promise<string[]>>;

/**
 * Returns a placeholder for dependencies that a factory function stores but does not use while it builds its result.
 * Every property is another placeholder, except `home`, which is a string because factory functions build paths from
 * it.
 */
function unusedDependency(): never {
  const get = (_target: unknown, key: string | symbol): unknown => {
    if (key === 'home') return '/unused';
    if (key === Symbol.toPrimitive) return () => 'unused';
    return key === Symbol.iterator ? () => [].values() : unusedDependency();
  };
  return new Proxy(() => unusedDependency(), { get }) as never;
}

/** Keeps each released name that the CLI still has, once it is rewritten just as a typed command line would be. */
function filterAcceptedCommands(released: readonly string[]): string[] {
  const program = createProgram(unusedDependency());
  const current = new Set(listCommands(program, 'medic'));
  return released.filter((name) => current.has(['medic', ...toCanonical(program, name.split(' ').slice(1))].join(' ')));
}

/** Lists a command and its subcommands with their arguments, flags, choices and environment variables. */
function listCommands(command: Command, path: string): string[] {
  const positionals = command.registeredArguments.flatMap(({ required, variadic, argChoices = [] }, index) => {
    const name = `${path} <argument ${index + 1}>`;
    const traits = [...(required ? [] : ['is optional']), ...(variadic ? ['repeats'] : []), ...argChoices];
    return [name, ...traits.map((trait) => `${name} ${trait}`)];
  });
  const flags = command.options.flatMap(({ long, short, required, envVar, argChoices = [] }) => [
    `${path} ${long}${required ? ' <value>' : ''}`,
    ...(short ? [`${path} ${short}`] : []),
    ...(envVar ? [`${path} ${long} from ${envVar}`] : []),
    ...argChoices.map((choice) => `${path} ${long} ${choice}`),
  ]);
  const subcommands = command.commands.flatMap((subcommand) =>
    listCommands(subcommand as Command, `${path} ${subcommand.name()}`),
  );
  return [path, ...positionals, ...flags, ...subcommands];
}

function listMetrics(): string[] {
  const { registry } = createMetrics(unusedDependency());
  registerBudgetMetrics({ registry, read: unusedDependency() });
  return registry.getMetricsAsArray().flatMap((metric) => {
    // prom-client keeps the label names on each metric but leaves them out of its types.
    const { labelNames } = metric as typeof metric & { labelNames: string[] };
    return [`${metric.name} ${metric.type}`, ...labelNames.map((label) => `${metric.name}{${label}}`)];
  });
}

async function listMcpTools(): Promise<string[]> {
  const [clientSide, serverSide] = InMemoryTransport.createLinkedPair();
  const client = new Client({ name: 'compatibility-test', version: '1' });
  await createMcpServer(unusedDependency()).connect(serverSide);
  await client.connect(clientSide);
  const { tools } = await client.listTools();
  await client.close();
  return tools.flatMap(({ name, inputSchema }) => [
    name,
    ...Object.keys(inputSchema.properties ?? {}).map((parameter) => `${name}(${parameter})`),
  ]);
}

/**
 * Lists the Temporal patch IDs in the workflow bundle, where `patched('id')` appears as `(0, module.patched)('id')`.
 * IDs passed to `hasPatch` and `deprecatePatch` are included, because histories that contain them can still be replayed.
 */
function listPatchIds(): string[] {
  const calls = readFileSync(WORKFLOW_BUNDLE, 'utf8').matchAll(
    /\b(?:patched|hasPatch|deprecatePatch)\)?\(['"]([\w-]+)['"]\)/g,
  );
  return [...calls].map(([, id]) => id ?? '');
}

async function listSubjectIds(): Promise<string[]> {
  const ids: string[] = [];
  for (const type of listKnownTypes()) {
    const { checks, modes, actions } = await type.describe();
    ids.push(
      ...checks.map(({ name }) => `${type.name} check ${name}`),
      ...modes.map(({ id }) => `${type.name} cause ${id}`),
      ...actions.map(({ name }) => `${type.name} action ${name}`),
    );
  }
  return ids;
}
