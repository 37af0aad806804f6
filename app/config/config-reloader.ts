import { readConfigText } from '../../src/config/yaml-file.js';
import { EMPTY_AUTHORITY } from '../../src/policy/authority.js';
import { loadMedicConfig, type MedicConfig } from './medic.js';

type Known = Parameters<typeof loadMedicConfig>[1];

const parsed = new Map<Known, { readonly file: string; readonly text: string; readonly config: MedicConfig }>();

/**
 * Reads medic.yaml like `loadMedicConfig`, but parses it only if its text has changed. Every ticket asks many times,
 * and parsing a file with many services takes longer than most of a ticket's steps.
 */
export async function reloadMedicConfig(file: string | null, known?: Known): Promise<MedicConfig> {
  const read = file === null ? null : await readConfigText(file).catch(() => null);
  const last = parsed.get(known);
  if (last && last.file === file && last.text === read?.text) return last.config;
  const config = await loadMedicConfig(file, known);
  if (file !== null && read) parsed.set(known, { file, text: read.text, config });
  return config;
}

/** Makes the next reload parse medic.yaml, because something that it refers to has changed. */
export const forgetMedicConfig = (): void => parsed.clear();

export interface ConfigReloaderOptions {
  readonly file: string | null;
  readonly warn: (why: string) => void;
}

/** If medic.yaml is unreadable, as during an edit, the last valid one is used so that no ticket is blocked. */
export function createConfigReloader({ file, warn }: ConfigReloaderOptions): () => Promise<MedicConfig> {
  let kept: MedicConfig = {
    notify: [],
    authority: EMPTY_AUTHORITY,
    waits: { escalation: [] },
    subjects: [],
    hosts: [],
  };
  return async () => {
    try {
      kept = await reloadMedicConfig(file);
    } catch (error) {
      warn((error as Error).message);
    }
    return kept;
  };
}
