import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { ClaudeConfig } from '../../src/config/claude.js';
import { loadClaudeConfig } from '../config/claude.js';
import { DEFAULT_CONFIG_FILE } from '../config/medic.js';
import { readRunningSettings } from './running-settings.js';

/**
 * Returns the Claude settings for a command. The settings of the Medic instance running in the home directory take
 * precedence, so that a command run from another folder uses the same platform and spending limits. Throws
 * `MEDIC_CONFIG_*`.
 */
export async function findClaudeConfig({ home, config }: { home: string; config?: string }): Promise<ClaudeConfig> {
  const running = await readRunningSettings(home);
  if (running?.claude && Object.keys(running.claude).length > 0) return running.claude;
  const named = config || process.env.MEDIC_CONFIG;
  const own =
    named || existsSync(DEFAULT_CONFIG_FILE) ? await loadClaudeConfig(resolve(named || DEFAULT_CONFIG_FILE)) : {};
  // If Medic is running, this command shares its budget, so ignore the local `budgetFile`. The default limits then
  // apply, because an instance with its own `claude` settings was handled by the early return above.
  const { budgetFile: _, ...withDefaultCeilings } = own;
  return running ? withDefaultCeilings : own;
}
