import type { Cause } from '../diagnosis/cause.js';

/** The result of an agent's deterministic analysis. A model may explain the report but never changes it. */
export interface AgentReport {
  /** An agent-specific verdict, such as `broken`, `roll back` or `cannot tell`. */
  readonly verdict: string;
  readonly needs: 'nobody' | 'person';
  readonly summary: string;
  /** Findings, most urgent first. */
  readonly findings: readonly Finding[];
  readonly plan: readonly string[];
  /** Inputs that could not be read or evaluated, with the reasons. */
  readonly gaps: readonly string[];
  /** How the input was interpreted, such as which columns were used. Omitted if there is nothing to say. */
  readonly notes?: readonly string[];
  /** The step of the plan that Medic can carry out itself. Omitted if there is none. */
  readonly remedy?: Remedy;
}

/** A step of a report's plan that Medic can carry out with a playbook for `cause`. */
export interface Remedy {
  /** Zero-based index of the step in the plan. */
  readonly step: number;
  readonly cause: Cause;
}

export interface Finding {
  /** One of the agent's categories, such as `broken` or `flaky`. */
  readonly kind: string;
  /** The affected test, package or metric, in one line. */
  readonly about: string;
  readonly because: readonly string[];
}

const MAX_FINDINGS = 40;
const MAX_REASONS = 8;
const MAX_STEPS = 40;
const MAX_GAPS = 12;

/** Truncates a report to the size that a ticket stores, with counts of the omitted entries. */
export const truncateReport = (report: AgentReport): AgentReport => ({
  ...report,
  findings: [
    ...report.findings
      .slice(0, MAX_FINDINGS)
      .map((finding) => ({ ...finding, because: truncateLines(finding.because, MAX_REASONS) })),
    ...(report.findings.length > MAX_FINDINGS
      ? [{ kind: 'more', about: `${report.findings.length - MAX_FINDINGS} more findings`, because: [] }]
      : []),
  ],
  plan: truncateLines(report.plan, MAX_STEPS),
  gaps: truncateLines(report.gaps, MAX_GAPS),
  ...(report.notes && { notes: truncateLines(report.notes, MAX_GAPS) }),
});

/** Truncates a list to `limit` lines. If any lines are omitted, the last line says how many. */
export const truncateLines = (lines: readonly string[], limit: number): readonly string[] =>
  lines.length > limit ? [...lines.slice(0, limit - 1), `and ${lines.length - limit + 1} more`] : lines;

/** Formats a report as lines, each prefixed with the name of its section, such as `plan: `. */
export const formatReportLines = (report: AgentReport): readonly string[] =>
  formatReportSections(report).flatMap(([name, lines]) => lines.map((line) => `${name}: ${line}`));

/** Formats a report as named sections for display. */
export const formatReportSections = ({ findings, plan, gaps, notes = [] }: AgentReport): readonly ReportSection[] => [
  ...findings.map(({ kind, about, because }): ReportSection => [kind, [about, ...because]]),
  ...(plan.length > 0 ? [['plan', plan.map((step, at) => `${at + 1}. ${step}`)] satisfies ReportSection] : []),
  ...(gaps.length > 0 ? [['not read', gaps] satisfies ReportSection] : []),
  ...(notes.length > 0 ? [['notes', notes] satisfies ReportSection] : []),
];

type ReportSection = readonly [name: string, lines: readonly string[]];
