import { resolve } from 'node:path';
import { loadModels } from '../../src/config/models.js';
import { MedicError } from '../../src/domain/errors.js';
import { createArchive } from '../../src/evidence/archive.js';
import type { Env } from '../../src/util/env.js';
import { contentFiles } from '../config/content.js';
import { loadArchivedTurns } from '../replay/recorded-turns.js';
import type { WorkerSettings } from '../worker/settings.js';

type ReasonerSetting = WorkerSettings['reasoner'];

/**
 * Validates the reasoner settings before anything starts in this home directory.
 *
 * @throws MedicError `MEDIC_MODEL_KEY_MISSING`, `MEDIC_MODEL_UNKNOWN`, `MEDIC_TICKET_UNKNOWN`, `MEDIC_CONFIG_*`
 */
export async function checkReasoner(
  requested: ReasonerSetting,
  { env, home }: { env: Env; home: string },
): Promise<void> {
  if (requested.kind === 'recorded') await loadArchivedTurns(createArchive({ home: resolve(home) }), requested.ticket);
  if (requested.kind !== 'claude') return;
  if (!env.ANTHROPIC_API_KEY) throw new MedicError('MEDIC_MODEL_KEY_MISSING', 'ANTHROPIC_API_KEY is not set');
  const { prices } = await loadModels(contentFiles().modelsFile);
  if (requested.model !== undefined && !Object.hasOwn(prices, requested.model))
    throw new MedicError(
      'MEDIC_MODEL_UNKNOWN',
      `no price is configured for ${requested.model}; known models: ${Object.keys(prices).join(', ')}`,
    );
}

/** Describes the reasoner, such as `rules (no ANTHROPIC_API_KEY)`, `claude` or `recorded tikv/1`. */
export function describeReasoner(requested: ReasonerSetting, env: Env): string {
  switch (requested.kind) {
    case 'rules':
      return `rules (${env.ANTHROPIC_API_KEY ? 'requested' : 'no ANTHROPIC_API_KEY'})`;
    case 'claude':
      return requested.model === undefined ? 'claude' : `claude (${requested.model})`;
    case 'recorded':
      return `recorded ${requested.ticket}`;
    case 'recorded-home':
      return `recorded in ${requested.home}`;
  }
}
