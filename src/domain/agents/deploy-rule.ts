import type { Objective } from './objective.js';

/** The objectives that a service's owner sets for its deploys. An omitted repository or environment matches any. */
export interface DeployRule extends DeployScope {
  /** Length of the measurement window, both before and after the deploy. */
  readonly afterMs: number;
  readonly objectives: readonly Objective[];
  /** The name of the deployed service in medic.yaml, if any. That service's playbooks may roll back a deploy. */
  readonly subject?: string;
}

export interface DeployScope {
  readonly repository?: string;
  readonly environment?: string;
}

const MATCH_FIELDS = ['repository', 'environment'] as const;

/** Returns the most specific rule that matches a deploy, or the first on a tie. Returns `null` if none matches. */
export function findDeployRule(deploy: DeployScope, rules: readonly DeployRule[]): DeployRule | null {
  const fitting = rules.filter((rule) =>
    MATCH_FIELDS.every((name) => !rule[name] || isEqualIgnoringCase(rule[name], deploy[name])),
  );
  const countMatchFields = (rule: DeployRule) => MATCH_FIELDS.filter((name) => rule[name]).length;
  return fitting.sort((a, b) => countMatchFields(b) - countMatchFields(a))[0] ?? null;
}

const isEqualIgnoringCase = (a: string, b: string | undefined): boolean => a.toLowerCase() === b?.toLowerCase();
