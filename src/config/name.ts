import * as z from 'zod';
import { addIssue } from './schema-issues.js';

export const NAME = /^[a-z][a-z0-9-]{0,39}$/;

/** Schema for a user-defined name, as used in medic.yaml and in commands. `example` appears in the error message. */
export const shortNameSchema = (example: string) =>
  z.string().regex(NAME, { error: `must be a short name like \`${example}\`` });

export function checkUniqueNames(entries: readonly { readonly name: string }[], context: z.RefinementCtx): void {
  for (const [index, entry] of entries.entries()) {
    if (entries.findIndex((other) => other.name === entry.name) < index)
      addIssue(context, [index, 'name'], 'must be unique', entry.name);
  }
}
