import * as z from 'zod';
import { unlessInvalid } from './invalid-values.js';
import { addIssue } from './schema-issues.js';

export const NAME = /^[a-z][a-z0-9-]{0,39}$/;
/** Also matches an implicit subject, such as `host.db-1`. */
export const SUBJECT_NAME = /^((host|alerts)\.[a-z0-9.-]{1,50}|[a-z][a-z0-9-]{0,39})$/;

/** Schema for a user-defined name, as used in medic.yaml and in commands. `example` appears in the error message. */
export const shortNameSchema = (example: string) =>
  z.string().regex(NAME, { error: `must be a short name like \`${example}\`` });

export function checkUniqueNames(entries: readonly { readonly name: string }[], context: z.RefinementCtx): void {
  const names = [...entries.keys()].map((index) => unlessInvalid(() => entries[index]?.name));
  const seen = new Set<string | undefined>();
  for (const [index, name] of names.entries()) {
    if (name !== undefined && seen.has(name)) addIssue(context, [index, 'name'], 'must be unique', name);
    seen.add(name);
  }
}
