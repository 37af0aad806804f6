import type { Target } from '../domain/ids.js';
import type { Severity } from '../domain/monitor/violation.js';

export type OutcomeVerdict = 'failing' | 'passing' | 'unknown';

/** The verdict of one YAML check for one node. */
export interface CheckOutcome {
  readonly id: string;
  readonly severity: Severity;
  readonly verdict: OutcomeVerdict;
}

/** The results of a subject's YAML checks in one sample. The cluster state stores them under the key `checks`. */
export interface ChecksState {
  /** The role of each node that was checked, by node name. */
  readonly nodes: Readonly<Record<Target, string>>;
  readonly results: readonly RecordedCheck[];
}

/** One check and its exceptions. It passed on every node that it applies to and that is not listed. */
export interface RecordedCheck {
  readonly id: string;
  readonly severity: Severity;
  /** Set if the check is evaluated once for the whole cluster. */
  readonly scope?: 'cluster';
  /** If omitted, the check applies to every node. */
  readonly roles?: readonly string[];
  readonly failing?: readonly { readonly target: Target }[];
  readonly unknown?: readonly { readonly target: Target }[];
}

/** Returns the results of the YAML checks in a cluster state, or `undefined` if the subject has no such checks. */
export const getChecksState = (state: unknown): ChecksState | undefined =>
  (state as { readonly checks?: ChecksState } | null | undefined)?.checks;

/** Returns the verdict of each YAML check that applies to a node. The list is empty if the state has no such checks. */
export function getCheckOutcomes(state: unknown, node: Target): readonly CheckOutcome[] {
  const checks = getChecksState(state);
  const role = checks?.nodes[node];
  if (checks === undefined || role === undefined) return [];
  const isNode = ({ target }: { readonly target: Target }) => target === node;
  return checks.results
    .filter(({ scope, roles }) => scope !== 'cluster' && (roles?.includes(role) ?? true))
    .map(({ id, severity, failing, unknown }) => ({
      id,
      severity,
      verdict: failing?.some(isNode) ? 'failing' : unknown?.some(isNode) ? 'unknown' : 'passing',
    }));
}
