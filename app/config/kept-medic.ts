import { NOBODY } from '../../src/policy/authority.js';
import { loadMedic, type MedicConfig } from './medic.js';

export interface KeptMedicOptions {
  /** Path of medic.yaml, or `null` if there is none. */
  readonly file: string | null;
  readonly warn: (why: string) => void;
}

/**
 * Returns a function that rereads medic.yaml on each call. If the file is temporarily unreadable, such as during an
 * edit, it returns the last valid configuration so that no ticket is blocked.
 */
export function keptMedic({ file, warn }: KeptMedicOptions): () => Promise<MedicConfig> {
  let kept: MedicConfig = { notify: [], authority: NOBODY, waits: { escalation: [] }, subjects: [] };
  return async () => {
    try {
      kept = await loadMedic(file);
    } catch (error) {
      warn((error as Error).message);
    }
    return kept;
  };
}
