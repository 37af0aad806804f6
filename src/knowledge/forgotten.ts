import { join } from 'node:path';
import { stringify } from 'yaml';
import * as z from 'zod';
import { parseYaml, readConfigText } from '../config/yaml-file.js';
import { writeForPeople } from './write-for-people.js';

const Entry = z
  .strictObject({ name: z.string().min(1), by: z.string(), at: z.string(), reason: z.string() })
  .describe('what was forgotten');
const Entries = z.array(Entry);

/** A document that is excluded from searches. Its file is left unchanged, so removing the entry restores it. */
export type Forgotten = z.infer<typeof Entry>;

const fileIn = (folder: string): string => join(folder, 'forgotten.yaml');

/**
 * Reads the list of excluded documents. Throws `MEDIC_CONFIG_*` with line and column, so that a typo cannot silently
 * bring them back.
 */
export async function readForgotten(folder: string): Promise<readonly Forgotten[]> {
  const path = fileIn(folder);
  const written = await readConfigText(path).catch(() => null);
  return written === null || written.text.trim() === '' ? [] : parseYaml({ path, text: written.text }, Entries);
}

/** Adds an entry, replacing any existing entry with the same name. */
export async function forget(folder: string, entry: Forgotten): Promise<string> {
  const others = (await readForgotten(folder)).filter(({ name }) => name !== entry.name);
  await writeForPeople(fileIn(folder), stringify([...others, entry], { lineWidth: 0 }));
  return fileIn(folder);
}
