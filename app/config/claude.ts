import * as z from 'zod';
import { type ClaudeConfig, ClaudeSection, listSecretSources } from '../../src/config/claude.js';
import { resolveFilePaths } from '../../src/config/file-paths.js';
import { readSecret } from '../../src/config/secret-source.js';
import { parseYaml, readConfigText } from '../../src/config/yaml-file.js';
import { listEnvSecrets } from '../../src/evidence/own-secrets.js';
import type { Env } from '../../src/util/env.js';
import { contentFiles } from './content.js';

const ClaudeOnly = z.looseObject({ claude: ClaudeSection.default({}) });

/** Reads only the `claude` section of a medic.yaml, so that errors elsewhere in it do not matter. */
export async function loadClaudeConfig(path: string): Promise<ClaudeConfig> {
  const { claude } = parseYaml({ path, text: (await readConfigText(path)).text }, ClaudeOnly);
  return resolveFilePaths(claude, path).value;
}

export const getBudgetFile = (claude: ClaudeConfig | undefined): string =>
  claude?.budgetFile ?? contentFiles().budgetFile;

/** Checks whether the user has set up a model, in medic.yaml or in the environment. */
export const hasModelAccess = (claude: ClaudeConfig | undefined, env: Env): boolean =>
  Boolean(claude?.platform || env.ANTHROPIC_API_KEY || env.ANTHROPIC_AUTH_TOKEN);

/** Lists the files that the `claude` section refers to. The policy forbids commands that touch them. */
export const listClaudeFiles = ({ platform, modelsFile, budgetFile, promptFile }: ClaudeConfig = {}): string[] =>
  [modelsFile, budgetFile, promptFile, ...listSecretSources(platform).map(({ file }) => file)].filter(
    (path) => path !== undefined,
  );

/**
 * Lists the secrets to redact: those in the environment and the model platform's credentials. An unreadable secret is
 * skipped here, and reported by the code that needs it.
 */
export async function listOwnSecrets(claude: ClaudeConfig | undefined, env: Env): Promise<string[]> {
  const read = await Promise.allSettled(listSecretSources(claude?.platform).map((source) => readSecret(source, env)));
  return [...listEnvSecrets(env), ...read.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))];
}
