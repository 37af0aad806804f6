import { toOneLine } from '../../domain/text/plain-text.js';

/** Severity levels, worst first. `unknown` is used if no report gives one. */
export const SEVERITIES = ['critical', 'high', 'moderate', 'low', 'unknown'] as const;
export type Severity = (typeof SEVERITIES)[number];

export interface Advisory {
  /** The vulnerability's ID, which is `GHSA-...`, `CVE-...` or the report's own ID. */
  readonly id: string;
  readonly title: string;
  readonly severity: Severity;
  readonly package: string;
  /** Ecosystem name as used by OSV, such as `npm`, `PyPI` or `Go`. */
  readonly ecosystem: string;
  /** Installed versions listed in the report. If the list is empty, the versions must come from a lock file. */
  readonly versions: readonly string[];
  /** Affected versions as an npm range, or `null` if not reported. */
  readonly vulnerable: string | null;
  readonly fixed: readonly string[];
  /** True if the report marks the package as a development-only dependency, or `null` if it does not say. */
  readonly isDev: boolean | null;
  /** Dependency path from a direct dependency down to the package, or `null` if not reported. */
  readonly chain: readonly string[] | null;
  readonly advice: SuggestedFix | null;
}

export interface AuditReport {
  readonly advisories: readonly Advisory[];
  /**
   * How the report is used together with a `package-lock.json`.
   *
   * - `audit`: an npm audit, which describes its own project's lock file.
   * - `records`: raw vulnerability records, which are matched against every lock file.
   * - `scan`: a report that lists the installed versions itself.
   */
  readonly kind: 'audit' | 'records' | 'scan';
  /** The ecosystems that the scanner checked, named as in OSV. Omitted if the report does not say. */
  readonly ecosystems?: readonly string[];
  /** Reasons why the report may not list every vulnerability. */
  readonly gaps: readonly string[];
}

export const createAdvisory = (
  stated: Pick<Advisory, 'id' | 'title' | 'package' | 'ecosystem'> & Partial<Advisory>,
): Advisory => ({
  severity: 'unknown',
  versions: [],
  vulnerable: null,
  fixed: [],
  isDev: null,
  chain: null,
  advice: null,
  ...stated,
  title: toOneLine(stated.title, 160),
});

export const checkTotal = (stated: number, listed: number): string[] =>
  stated > listed ? [`its totals count ${stated} vulnerabilities, but it lists ${listed}`] : [];

/**
 * Returns the lower bounds of a range of patched versions. For example, `>=2.6.9 <3.0.0 || >=3.1.0` gives `2.6.9` and
 * `3.1.0`. The range `<0.0.0` means that there is no fix, and gives an empty list.
 */
export const listLowerBounds = (patched: string): string[] =>
  patched.split('||').flatMap((part) => /\d+\.\d+(?:\.\d+)?[\w.+-]*/.exec(part.replace(/<=?\s*\S+/g, ''))?.[0] ?? []);

/** Returns the versions at which a range of vulnerable versions ends. For example, `<1.4.2` gives `1.4.2`. */
export const listUpperBounds = (vulnerable: string): string[] =>
  [...vulnerable.matchAll(/<\s*v?(\d+\.\d+\.\d+[\w.+-]*)/g)].flatMap(([, version]) => version ?? []);

export type SuggestedFix =
  | { readonly kind: 'install'; readonly what: string; readonly isBreaking: boolean }
  /** Update to a newer version within the allowed range. */
  | { readonly kind: 'update' }
  | { readonly kind: 'none' };

export function parseSeverity(word: string | null | undefined): Severity {
  const plain = (word ?? '').toLowerCase();
  if (plain === 'medium') return 'moderate';
  if (plain === 'info' || plain === 'none' || plain === 'negligible') return 'low';
  return SEVERITIES.find((severity) => severity === plain) ?? 'unknown';
}

export function severityFromScore(score: number): Severity {
  if (score >= 9) return 'critical';
  if (score >= 7) return 'high';
  return score >= 4 ? 'moderate' : 'low';
}

/** Extracts a GitHub advisory (GHSA) ID from the given URLs or IDs, or failing that a CVE ID. */
export const extractAdvisoryId = (...texts: readonly (string | null | undefined)[]): string | null =>
  /GHSA(?:-[a-z0-9]{4}){3}/i.exec(texts.join(' '))?.[0].replace(/^ghsa/i, 'GHSA') ??
  /CVE-\d{4}-\d+/i.exec(texts.join(' '))?.[0].toUpperCase() ??
  null;
