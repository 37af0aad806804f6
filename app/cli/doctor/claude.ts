import { type ClaudeConfig, listSecretSources, type PlatformConfig } from '../../../src/config/claude.js';
import { loadModels } from '../../../src/config/models.js';
import { loadPrompt, loadPromptAdditions } from '../../../src/config/prompt.js';
import { readSecret } from '../../../src/config/secret-source.js';
import { type Finding, ok, runDoctorCheck } from '../../../src/domain/finding.js';
import type { Env } from '../../../src/util/env.js';
import type { ContentFiles } from '../../config/content.js';
import { type CheckScope, checkSecret } from './secrets.js';

export const NO_KEY = 'ANTHROPIC_API_KEY is not set, so Medic diagnoses with its built-in rules';

export interface ClaudeCheckDeps {
  readonly files: Pick<ContentFiles, 'modelsFile' | 'systemPromptFile'>;
  readonly env: Env;
  readonly reach: CheckScope;
}

/** Checks the model files and that the platform's secrets are readable. Makes no network requests. */
export async function claudeFindings(
  { platform, modelsFile, promptFile }: ClaudeConfig,
  { files, env, reach }: ClaudeCheckDeps,
): Promise<Finding[]> {
  const variable = ['ANTHROPIC_API_KEY', 'ANTHROPIC_AUTH_TOKEN'].find((name) => env[name]);
  return [
    await runDoctorCheck('models', async () => {
      const { use } = await loadModels(files.modelsFile, modelsFile);
      return `${use} from ${modelsFile ?? 'agents/models.yaml'}`;
    }),
    await runDoctorCheck('prompt', async () => {
      await Promise.all([loadPrompt(files.systemPromptFile), loadPromptAdditions(promptFile)]);
      return `agents/prompts/system.md${promptFile ? ` and ${promptFile}` : ''}`;
    }),
    platform
      ? await checkSecret('model key', reach, () => describeCredentials(platform, { env, variable }))
      : ok('model key', variable ? `${variable} is set` : NO_KEY),
  ];
}

const DEFAULT_CREDENTIALS = {
  bedrock: 'the AWS credential chain (test with `medic doctor --model`)',
  vertex: 'Application Default Credentials (test with `medic doctor --model`)',
  gateway: 'no credentials',
} as const;

async function describeCredentials(
  platform: PlatformConfig,
  { env, variable = 'ANTHROPIC_API_KEY' }: { readonly env: Env; readonly variable: string | undefined },
): Promise<string> {
  const named = listSecretSources(platform);
  if (named.length === 0 && platform.type !== 'anthropic')
    return `${platform.type} with ${DEFAULT_CREDENTIALS[platform.type]}`;
  const sources = named.length > 0 ? named : [{ env: variable }];
  for (const source of sources) await readSecret(source, env);
  return `${platform.type} with the credentials in ${sources.map(({ env: name, file }) => name ?? file).join(', ')}`;
}
