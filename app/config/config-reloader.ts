import { EMPTY_AUTHORITY } from '../../src/policy/authority.js';
import { loadMedicConfig, type MedicConfig } from './medic.js';

export interface ConfigReloaderOptions {
  readonly file: string | null;
  readonly warn: (why: string) => void;
}

/** If medic.yaml is unreadable, as during an edit, the last valid one is used so that no ticket is blocked. */
export function createConfigReloader({ file, warn }: ConfigReloaderOptions): () => Promise<MedicConfig> {
  let kept: MedicConfig = { notify: [], authority: EMPTY_AUTHORITY, waits: { escalation: [] }, subjects: [] };
  return async () => {
    try {
      kept = await loadMedicConfig(file);
    } catch (error) {
      warn((error as Error).message);
    }
    return kept;
  };
}
