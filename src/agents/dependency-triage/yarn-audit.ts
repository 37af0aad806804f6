import * as z from 'zod';
import { toOneLine } from '../../domain/text/plain-text.js';
import { groupBy } from '../../util/group-by.js';
import { type AuditReport, createAdvisory, extractAdvisoryId, listUpperBounds, parseSeverity } from './advisory.js';
import { readNpmAudit } from './npm-audit.js';

/** A line of `yarn audit --json` (Yarn 1). */
const ClassicLine = z.discriminatedUnion('type', [
  z.object({ type: z.literal('auditAdvisory'), data: z.object({ advisory: z.looseObject({}) }) }),
  z.object({
    type: z.literal('auditSummary'),
    data: z.looseObject({ vulnerabilities: z.record(z.string(), z.number()) }),
  }),
  z.object({ type: z.literal('error'), data: z.string() }),
  z.object({ type: z.literal(['info', 'warning', 'auditAction', 'activityStart', 'activityTick', 'activityEnd']) }),
]);

/** A line of `yarn npm audit --json` (Yarn 4). */
const ModernLine = z.object({
  value: z.string(),
  children: z.object({
    ID: z.union([z.string(), z.number()]),
    Issue: z.string().default(''),
    URL: z.string().optional(),
    Severity: z.string(),
    'Vulnerable Versions': z.string(),
    'Tree Versions': z.array(z.string()),
  }),
});

/** Parses the JSON lines that Yarn 1 and 4 print. Returns `null` if the values are not such lines. */
export function readYarnAudit(json: readonly unknown[]): AuditReport | null {
  const values = json.flat();
  const classic = values.flatMap((value) => ClassicLine.safeParse(value).data ?? []);
  const modern = values.flatMap((value) => ModernLine.safeParse(value).data ?? []);
  if (classic.length + modern.length === 0) return null;
  const { advisories, gaps } = classic.length > 0 ? readClassic(classic) : { advisories: [], gaps: [] };
  return {
    kind: 'scan',
    advisories: [...advisories, ...modern.map(parseModernLine)],
    gaps: [
      ...gaps,
      ...(classic.length + modern.length < values.length ? ['some lines are not in the format of `yarn audit`'] : []),
    ],
  };
}

/** Parses Yarn 1 audit output, which has the parts of an npm 6 report on separate lines, with the totals last. */
function readClassic(lines: readonly z.infer<typeof ClassicLine>[]): Omit<AuditReport, 'kind'> {
  const listed = lines.flatMap((line) => (line.type === 'auditAdvisory' ? [line.data.advisory] : []));
  const distinct = [...groupBy(listed, ({ id }) => id).values()].map(([first]) => first);
  const summary = lines.findLast((line) => line.type === 'auditSummary');
  const errors = lines.flatMap((line) => (line.type === 'error' ? `Yarn failed: ${toOneLine(line.data, 200)}` : []));
  const report = readNpmAudit({ advisories: { ...distinct }, metadata: summary?.data });
  return {
    advisories: report?.advisories ?? [],
    gaps: [
      ...errors,
      ...(report?.gaps ?? ['an advisory could not be read']),
      ...(summary ? [] : ['the report ends before its summary']),
    ],
  };
}

const parseModernLine = ({ value, children }: z.infer<typeof ModernLine>) =>
  createAdvisory({
    id: extractAdvisoryId(children.URL) ?? `${children.ID}`,
    title: children.Issue,
    severity: parseSeverity(children.Severity),
    package: value,
    ecosystem: 'npm',
    versions: children['Tree Versions'],
    fixed: listUpperBounds(children['Vulnerable Versions']),
  });
