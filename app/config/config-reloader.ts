import { EMPTY_AUTHORITY } from '../../src/policy/authority.js';
import { loadMedicConfig, type MedicConfig } from './medic.js';

export interface ConfigReloaderOptions {
  /** Path of medic.yaml, or `null` if there is none. */
  readonly file: string | null;
  readonly warn: (why: string) => void;
}

/**
 * Returns a function that rereads medic.yaml on each call. If the file is temporarily unreadable, such as during an
 * edit, it returns the last valid configuration so that no ticket is blocked.
 */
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
