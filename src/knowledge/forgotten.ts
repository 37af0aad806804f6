import { stringify } from 'yaml';
import * as z from 'zod';
import { parseYaml, readConfigText } from '../config/yaml-file.js';
import { getForgottenFile } from './folder-files.js';
import { writeUserFile } from './write-user-file.js';

const Entry = z
  .strictObject({ name: z.string().min(1), by: z.string(), at: z.string(), reason: z.string() })
  .describe('a forgotten-document entry');
const Entries = z.array(Entry);

/**
 * An entry in `forgotten.yaml`, which excludes a document from searches. The document's file is left unchanged, so
 * removing the entry restores it.
 */
export type ForgottenEntry = z.infer<typeof Entry>;

/**
 * Reads the list of excluded documents. If the list is invalid, throws `MEDIC_CONFIG_*` with the line and column, so
 * that a typo cannot silently make those documents searchable again.
 */
export async function readForgotten(folder: string): Promise<readonly ForgottenEntry[]> {
  const path = getForgottenFile(folder);
  const written = await readConfigText(path).catch(() => null);
  return written === null || written.text.trim() === '' ? [] : parseYaml({ path, text: written.text }, Entries);
}

/**
 * Excludes a document from searches by adding it to `forgotten.yaml`. Replaces any existing entry with the same name.
 */
export async function forgetDocument(folder: string, entry: ForgottenEntry): Promise<string> {
  const others = (await readForgotten(folder)).filter(({ name }) => name !== entry.name);
  await writeUserFile(getForgottenFile(folder), stringify([...others, entry], { lineWidth: 0 }));
  return getForgottenFile(folder);
}
