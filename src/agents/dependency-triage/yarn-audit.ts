import * as z from 'zod';
import { parseJsonOrUndefined } from '../../domain/text/json.js';

/** A line of `yarn audit --json` output (yarn 1) that reports a vulnerability. */
const Line = z.object({
  type: z.literal('auditAdvisory'),
  data: z.object({
    resolution: z.object({ id: z.union([z.string(), z.number()]), dev: z.boolean().default(false) }),
    advisory: z.looseObject({ id: z.union([z.string(), z.number()]) }),
  }),
});

/** Converts a yarn audit report to the npm 6 format. Returns `undefined` if the text is not a yarn report. */
export function readYarnAudit(text: string): unknown {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const parsedLines = lines.flatMap((line) => Line.safeParse(parseJsonOrUndefined(line)).data ?? []);
  const isSummed = lines.some((line) => /^\{"type":"auditSummary"/.test(line));
  if (parsedLines.length === 0 && !isSummed) return undefined;
  return { advisories: Object.fromEntries(parsedLines.map(({ data: { advisory } }) => [advisory.id, advisory])) };
}
