import { stringify } from 'yaml';
import * as z from 'zod';
import { parseYaml, readConfigText } from '../config/yaml-file.js';
import { getForgottenFile } from './folder-files.js';
import { writeUserFile } from './write-user-file.js';

const Entry = z
  .strictObject({ name: z.string().min(1), by: z.string(), at: z.string(), reason: z.string() })
  .describe('a forgotten-document entry');
const Entries = z.array(Entry);

/** Excludes a document from searches. Its file is left unchanged, so removing the entry restores it. */
export type ForgottenEntry = z.infer<typeof Entry>;

/** Throws `MEDIC_CONFIG_*` for an invalid list, so that a typo cannot silently make documents searchable. */
export async function readForgotten(folder: string): Promise<readonly ForgottenEntry[]> {
  const path = getForgottenFile(folder);
  const written = await readConfigText(path).catch(() => null);
  return written === null || written.text.trim() === '' ? [] : parseYaml({ path, text: written.text }, Entries);
}

export async function forgetDocument(folder: string, entry: ForgottenEntry): Promise<string> {
  const others = (await readForgotten(folder)).filter(({ name }) => name !== entry.name);
  await writeUserFile(getForgottenFile(folder), stringify([...others, entry], { lineWidth: 0 }));
  return getForgottenFile(folder);
}
