import { readFile } from 'node:fs/promises';
import * as z from 'zod';
import { MedicError } from '../domain/errors.js';
import { decodeText } from './decode-text.js';

/** Keeping secrets out of medic.yaml lets it be committed and shared. */
export const SecretSource = z
  .strictObject({ env: z.string().min(1).optional(), file: z.string().min(1).optional() })
  .refine(({ env, file }) => (env === undefined) !== (file === undefined), {
    message: 'must set either `env` or `file`',
  })
  .describe('a secret reference');

export type SecretSource = z.infer<typeof SecretSource>;

/**
 * Reads a secret on every call, so that rotation takes effect immediately. Surrounding whitespace is trimmed.
 *
 * @throws MedicError `MEDIC_SECRET_MISSING`, which names the location but never the value.
 */
export async function readSecret(
  { env, file }: SecretSource,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<string> {
  const found = env === undefined ? await tryReadText(file ?? '') : environment[env];
  const secret = found?.trim();
  if (secret) return secret;
  throw new MedicError('MEDIC_SECRET_MISSING', env === undefined ? `the file ${file}` : `the variable ${env}`);
}

async function tryReadText(path: string): Promise<string | undefined> {
  try {
    return decodeText(await readFile(path));
  } catch {
    return undefined;
  }
}
