import { dirname, join } from 'node:path';
import * as z from 'zod';
import { baseUrlSchema } from './address.js';
import { SecretSource } from './secret-source.js';

/** `user` is needed for Confluence Cloud, but not with a Data Center token. */
const Confluence = z
  .strictObject({
    url: baseUrlSchema(
      'must be a URL like `https://team.atlassian.net/wiki`',
      'set `user` and `token` instead',
    ).describe('The address of the wiki.'),
    space: z.string().min(1).describe('The key of the space to publish in.'),
    runbookSpaces: z
      .array(z.string().min(1))
      .max(5)
      .optional()
      .describe('The keys of up to 5 spaces to read runbooks from.'),
    parent: z
      .string()
      .regex(/^\d+$/, { error: 'must be a numeric page ID' })
      .optional()
      .describe('The ID of the parent of new pages.'),
    user: z.string().min(1).optional().describe('The user, for Confluence Cloud.'),
    kind: z
      .enum(['cloud', 'data-center'])
      .optional()
      .describe('The default is `cloud` for atlassian.net, and otherwise `data-center`.'),
    token: SecretSource.meta({ markdownDescription: 'An API token or a personal access token.' }),
  })
  .describe('the Confluence section');

export const KnowledgeConfigSchema = z
  .strictObject({
    folder: z.string().min(1).optional().describe('The default is `knowledge/` next to medic.yaml.'),
    folders: z
      .array(z.string().min(1))
      .max(20)
      .optional()
      .describe('Up to 20 more folders of runbooks or skills, which Medic only reads.'),
    confluence: Confluence.optional().describe('The wiki to publish in and to read runbooks from.'),
  })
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
