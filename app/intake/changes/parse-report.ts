import * as z from 'zod';
import { CHANGE_TEXT_LIMITS } from '../../../src/domain/change-log/logged-change.js';
import { MedicError } from '../../../src/domain/errors.js';
import { toOneLine } from '../../../src/domain/text/plain-text.js';
import { toWebUrl } from '../../../src/evidence/change-log.js';

const text = (max: number) =>
  z
    .string({ error: 'must be text' })
    .trim()
    .refine((given) => given.length <= max, { error: `must have at most ${max} characters`, abort: true });

/** A pipeline's unset variable arrives as an empty text or `null`, and its build number as a number. */
const optional = (schema: z.ZodType<string>) =>
  z.preprocess((value) => (typeof value === 'number' ? String(value) : value || undefined), schema.optional());

const Name = optional(text(CHANGE_TEXT_LIMITS.name)).transform((name) => name || undefined);

const FIELDS = {
  summary: z.preprocess((value) => value ?? '', text(CHANGE_TEXT_LIMITS.summary).min(1, { error: 'is required' })),
  service: Name,
  host: Name,
  environment: Name,
  revision: Name,
  author: Name,
  url: optional(text(CHANGE_TEXT_LIMITS.url).refine(toWebUrl, { error: 'must be an http or https address' })),
  at: optional(z.iso.datetime({ offset: true, error: 'must be a time with a zone, such as 2026-11-03T14:05:00Z' })),
  id: Name,
};

const Report = z.strictObject(FIELDS);

/** What a pipeline, a flag service or a person says has changed. */
export type ChangeReport = z.output<typeof Report>;

/** Throws `MEDIC_REPORT_INVALID`. Its message repeats no value, because the text may contain a secret. */
export function parseReport(json: unknown): ChangeReport {
  const { data, error } = Report.safeParse(json);
  if (data) return data;
  throw new MedicError('MEDIC_REPORT_INVALID', error.issues.map(describeIssue).join('; '));
}

function describeIssue(issue: z.core.$ZodIssue): string {
  if (issue.code === 'unrecognized_keys')
    return `unknown field \`${toOneLine(issue.keys[0] ?? '', 40)}\` (the fields are ${Object.keys(FIELDS).join(', ')})`;
  return issue.path.length === 0 ? 'the body must be a JSON object' : `\`${issue.path.join('.')}\` ${issue.message}`;
}
