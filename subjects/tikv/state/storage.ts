import { renameKey } from '../../../src/domain/text/json.js';
import type { TikvState } from '../state.js';

/** Stored states keep `health` under the key `vitals`. */
export const STORAGE = {
  write: (state: TikvState): unknown => renameKey(state, 'health', 'vitals'),
  read: (stored: unknown): TikvState => renameKey(stored, 'vitals', 'health'),
};
