import type { Objective } from './objective.js';

/** What the owner holds deploys of a service against. */
export interface DeployRule {
  /** Which deploys are meant, by the names that they bring. Absent: any. */
  readonly repository?: string;
  readonly environment?: string;
  /** So long after a deploy it is measured, and as long before it. */
  readonly afterMs: number;
  readonly objectives: readonly Objective[];
  /** The service of medic.yaml that is deployed, whose playbooks may take a deploy back. Absent: none. */
  readonly subject?: string;
}

/** Where a deploy went, as far as it says so. */
export interface Deployed {
  readonly repository?: string;
  readonly environment?: string;
}

const NAMES = ['repository', 'environment'] as const;

/** The rule that names most of what the deploy says of itself; of two alike the first. `null`: none fits. */
export function ruleFor(deploy: Deployed, rules: readonly DeployRule[]): DeployRule | null {
  const fitting = rules.filter((rule) => NAMES.every((name) => !rule[name] || isSame(rule[name], deploy[name])));
  const asks = (rule: DeployRule) => NAMES.filter((name) => rule[name]).length;
  return fitting.reduce<DeployRule | null>((best, rule) => (best && asks(best) >= asks(rule) ? best : rule), null);
}

const isSame = (a: string, b: string | undefined): boolean => a.toLowerCase() === b?.toLowerCase();
