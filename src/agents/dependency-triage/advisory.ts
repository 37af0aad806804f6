/** Severity levels, worst first. `unknown` is used if no report gives one. */
export const SEVERITIES = ['critical', 'high', 'moderate', 'low', 'unknown'] as const;
export type Severity = (typeof SEVERITIES)[number];

/** One known vulnerability of one package, in a form common to all report formats. */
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
  /** Versions that introduce a fix. Empty if none is reported. */
  readonly fixed: readonly string[];
  /** True if the report marks the package as a development-only dependency, or `null` if it does not say. */
  readonly isDev: boolean | null;
  /** Dependency path from a direct dependency down to the package, or `null` if not reported. */
  readonly chain: readonly string[] | null;
  /** npm's suggested fix, or `null` if the report has none. */
  readonly advice: SuggestedFix | null;
}

export type SuggestedFix =
  | { readonly kind: 'install'; readonly what: string; readonly isBreaking: boolean }
  /** Update to a newer version within the allowed range. */
  | { readonly kind: 'update' }
  | { readonly kind: 'none' };

/** Normalises the severity names used by npm, GitHub and CVSS. */
export function parseSeverity(word: string | null | undefined): Severity {
  const plain = (word ?? '').toLowerCase();
  if (plain === 'medium') return 'moderate';
  if (plain === 'info' || plain === 'none') return 'low';
  return SEVERITIES.find((severity) => severity === plain) ?? 'unknown';
}

/** Maps a score to its CVSS 3 and 4 severity band. */
export function severityFromScore(score: number): Severity {
  if (score >= 9) return 'critical';
  if (score >= 7) return 'high';
  return score >= 4 ? 'moderate' : 'low';
}

/**
 * Extracts the GHSA ID, or failing that the CVE ID. Reports identify a vulnerability by URL or by ID, and the GHSA ID
 * appears in both.
 */
export const extractAdvisoryId = (...texts: readonly (string | null | undefined)[]): string | null =>
  /GHSA(?:-[a-z0-9]{4}){3}/i.exec(texts.join(' '))?.[0].replace(/^ghsa/i, 'GHSA') ??
  /CVE-\d{4}-\d+/i.exec(texts.join(' '))?.[0].toUpperCase() ??
  null;
