import * as z from 'zod';
import { SecretSource } from './secret-source.js';

/**
 * Builds the schema for a service's TLS settings in medic.yaml, which give the locations of PEM texts. Without `ca`,
 * the system's CAs are trusted. `cert` and `key` are for services that require a client certificate.
 *
 * @param owner - The service's name for error messages, such as `a PD`.
 */
export const tlsSettingsSchema = (owner: string) =>
  z
    .strictObject({
      ca: SecretSource.optional(),
      cert: SecretSource.optional(),
      key: SecretSource.optional(),
      serverName: z.string().min(1).optional(),
    })
    .refine(({ cert, key }) => (cert === undefined) === (key === undefined), {
      error: 'needs `cert` and `key` together',
    })
    .describe(`the TLS section for ${owner}`);
