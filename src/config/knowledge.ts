import { dirname, join } from 'node:path';
import * as z from 'zod';
import { isBaseUrl } from './address.js';
import { SecretSource } from './secret-source.js';

/** `user` is needed for Confluence Cloud, but not with a Data Center token. */
const Confluence = z
  .strictObject({
    url: z.string().refine(isBaseUrl, { error: 'must be a URL like `https://team.atlassian.net/wiki`' }),
    space: z.string().min(1),
    parent: z.string().regex(/^\d+$/, { error: 'must be a numeric page ID' }).optional(),
    user: z.string().min(1).optional(),
    /** Defaults to `cloud` for atlassian.net URLs. */
    kind: z.enum(['cloud', 'data-center']).optional(),
    token: SecretSource,
  })
  .describe('the Confluence section');

export const KnowledgeConfigSchema = z
  .strictObject({ folder: z.string().min(1).optional(), confluence: Confluence.optional() })
  .describe('the knowledge section')
  .optional();

export type ConfluenceConfig = z.infer<typeof Confluence>;
export type KnowledgeConfig = NonNullable<z.infer<typeof KnowledgeConfigSchema>>;

/** Defaults to `knowledge/` next to medic.yaml. Returns `otherwise` if there is no medic.yaml. */
export function resolveKnowledgeFolder(
  { knowledge }: { readonly knowledge?: KnowledgeConfig },
  { configFile, otherwise }: { readonly configFile: string | null; readonly otherwise: string },
): string {
  return knowledge?.folder ?? (configFile === null ? otherwise : join(dirname(configFile), 'knowledge'));
}
