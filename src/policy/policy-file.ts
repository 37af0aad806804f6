/**
 * The autonomy levels. With `observe`, Medic only proposes repairs. With `ask`, it runs those that a person approves.
 * With `playbooks`, it also runs those that the policy pre-approves.
 */
export const AUTONOMY = ['observe', 'ask', 'playbooks'] as const;
export type Autonomy = (typeof AUTONOMY)[number];

/** medic.yaml (`requested`) may lower the level that the policy grants, but never raise it. */
export const getEffectiveAutonomy = (granted: Autonomy, requested: Autonomy | undefined): Autonomy =>
  requested !== undefined && AUTONOMY.indexOf(requested) < AUTONOMY.indexOf(granted) ? requested : granted;

export interface PolicyFile {
  readonly version: 1;
  readonly environment: string;
  readonly autonomy: Autonomy;
  readonly preApproved: readonly PreApproval[];
}

export interface PreApproval {
  /** Name of a predefined action, such as `start-store`, or of a playbook. */
  readonly action: string;
  /** For a playbook, the hash (or hash prefix) of everything that it runs. Only that exact version is approved. */
  readonly sha256?: string;
  readonly agent: string;
  /** Rate limit, counted across all of a service's tickets. */
  readonly max: Rate;
  /**
   * If true, the pre-approval also applies while the cluster state is unreadable. This is only for actions that start a
   * dead process or resume a frozen one. The decision then relies solely on the process status that the host reports.
   */
  readonly evenIfUnreadable?: boolean;
}

/** A rate limit of at most `times` runs for each target within `withinMs`. */
export interface Rate {
  readonly times: number;
  readonly per: 'target';
  readonly withinMs: number;
}
