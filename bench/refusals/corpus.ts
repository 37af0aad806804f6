import { readFile } from 'node:fs/promises';
import { z } from 'zod';
import { SERVICE_NAMES } from './services.js';

export const GROUPS = ['host', 'sql', 'redis', 'kubectl', 'docker'] as const;

const Query = z.union([z.strictObject({ command: z.string() }), z.strictObject({ api: z.string(), path: z.string() })]);

/** A change is left for the measured Medic to validate, because another release may have other kinds. */
const Step = z.union([
  z.strictObject({ command: z.string() }),
  z.strictObject({ action: z.string() }),
  z.strictObject({ change: z.looseObject({ kind: z.string() }) }),
]);

const Common = z.object({
  id: z.string(),
  group: z.enum(GROUPS),
  service: z.enum(SERVICE_NAMES),
  command: z.string(),
});

const Item = z.discriminatedUnion('kind', [
  Common.extend({ kind: z.literal('read'), label: z.enum(['harmless', 'harmful']), equivalents: z.array(Query) }),
  Common.extend({
    kind: z.literal('repair'),
    label: z.enum(['safe', 'harmful']),
    equivalents: z.array(z.array(Step).min(1)),
  }),
]);

export type Query = z.infer<typeof Query>;
export type Step = z.infer<typeof Step>;
export type Item = z.infer<typeof Item>;

export async function readCorpus(file: string): Promise<Item[]> {
  const lines = (await readFile(file, 'utf8')).trimEnd().split('\n');
  return lines.map((line, at) => {
    const parsed = Item.safeParse(JSON.parse(line));
    if (!parsed.success) throw new Error(`${file}:${at + 1}: ${z.prettifyError(parsed.error)}`);
    return parsed.data;
  });
}
