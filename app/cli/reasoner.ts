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
export async function checkReasoner(asked: ReasonerSetting, { env, home }: { env: Env; home: string }): Promise<void> {
  if (asked.kind === 'recorded') await loadArchivedTurns(createArchive({ home: resolve(home) }), asked.ticket);
  if (asked.kind !== 'claude') return;
  if (!env.ANTHROPIC_API_KEY) throw new MedicError('MEDIC_MODEL_KEY_MISSING', 'ANTHROPIC_API_KEY is not set');
  const { prices } = await loadModels(contentFiles().modelsFile);
  if (asked.model !== undefined && !Object.hasOwn(prices, asked.model))
    throw new MedicError(
      'MEDIC_MODEL_UNKNOWN',
      `no price is configured for ${asked.model}; known models: ${Object.keys(prices).join(', ')}`,
    );
}

/** `rules (no ANTHROPIC_API_KEY)`, `claude`, `recorded tikv/1` */
export function describeReasoner(asked: ReasonerSetting, env: Env): string {
  switch (asked.kind) {
    case 'rules':
      return `rules (${env.ANTHROPIC_API_KEY ? 'requested' : 'no ANTHROPIC_API_KEY'})`;
    case 'claude':
      return asked.model === undefined ? 'claude' : `claude (${asked.model})`;
    case 'recorded':
      return `recorded ${asked.ticket}`;
    case 'recorded-home':
      return `recorded in ${asked.home}`;
  }
}
