import type { Cause } from '../diagnosis/cause.js';

/** What the own tools of an agent found in what it was given. A model may explain it, and changes none of it. */
export interface AgentReport {
  /** In the words of the agent: `broken`, `roll back`, `cannot tell`. */
  readonly verdict: string;
  /** `nobody`: there is nothing to do. */
  readonly needs: 'nobody' | 'person';
  /** The verdict and why, in one line. */
  readonly summary: string;
  /** The most pressing first. */
  readonly findings: readonly Finding[];
  /** What to do, in this order. */
  readonly plan: readonly string[];
  /** What could not be read or told, and why. */
  readonly gaps: readonly string[];
  /** Absent: no step of the plan is anything that Medic could do. */
  readonly remedy?: Remedy;
}

/** The step of a plan that a playbook for this cause carries out. */
export interface Remedy {
  /** Its place in the plan, from 0. */
  readonly step: number;
  readonly cause: Cause;
}

export interface Finding {
  /** Of the classes of the agent: `broken`, `flaky`. */
  readonly kind: string;
  /** A test, a package, a metric, in one line. */
  readonly about: string;
  readonly because: readonly string[];
}

const MOST_FINDINGS = 40;
const MOST_REASONS = 8;
const MOST_STEPS = 40;
const MOST_GAPS = 12;

/** As much of it as a ticket carries; what is left out is counted. */
export const bounded = (report: AgentReport): AgentReport => ({
  ...report,
  findings: [
    ...report.findings
      .slice(0, MOST_FINDINGS)
      .map((finding) => ({ ...finding, because: few(finding.because, MOST_REASONS) })),
    ...(report.findings.length > MOST_FINDINGS
      ? [{ kind: 'more', about: `${report.findings.length - MOST_FINDINGS} more findings`, because: [] }]
      : []),
  ],
  plan: few(report.plan, MOST_STEPS),
  gaps: few(report.gaps, MOST_GAPS),
});

/** The first of them, and how many more there are. */
export const few = (lines: readonly string[], most: number): readonly string[] =>
  lines.length > most ? [...lines.slice(0, most - 1), `and ${lines.length - most + 1} more`] : lines;

/** What it found, what to do and what is missing, a line each. */
export const reportLines = (report: AgentReport): readonly string[] =>
  reportSections(report).flatMap(([name, lines]) => lines.map((line) => `${name}: ${line}`));

/** The same as sections of a card. */
export const reportSections = ({ findings, plan, gaps }: AgentReport): readonly Part[] => [
  ...findings.map(({ kind, about, because }): Part => [kind, [about, ...because]]),
  ...(plan.length > 0 ? [['plan', plan.map((step, at) => `${at + 1}. ${step}`)] satisfies Part] : []),
  ...(gaps.length > 0 ? [['not read', gaps] satisfies Part] : []),
];

type Part = readonly [name: string, lines: readonly string[]];
