export interface Limits {
  readonly turns: number;
  readonly looks: number;
  readonly acts: number;
  /** Input and output tokens. Those in the model's prompt cache count only once, not on every call. */
  readonly tokens: number;
  readonly usd: number;
  readonly wallMs: number;
}

/** A ticket's usage. Wall time counts from when the ticket was opened, excluding time spent waiting for people. */
export type TicketUsage = Limits;

export const ZERO_USAGE: TicketUsage = { turns: 0, looks: 0, acts: 0, tokens: 0, usd: 0, wallMs: 0 };

export function getRemainingLimits(limits: Limits, spent: TicketUsage): Limits {
  const left = (name: keyof Limits) => Math.max(0, limits[name] - spent[name]);
  return {
    turns: left('turns'),
    looks: left('looks'),
    acts: left('acts'),
    tokens: left('tokens'),
    usd: left('usd'),
    wallMs: left('wallMs'),
  };
}

/**
 * Describes the limit that prevents another investigation round, or returns `null`. The action limit is ignored,
 * because Medic can still diagnose a fault without repairing it. The cost and token limits are ignored too, because
 * Medic can fall back from the model to its built-in diagnosis rules, which are free.
 */
export function describeReachedLimit(limits: Limits, spent: TicketUsage): string | null {
  const reached = (['turns', 'looks', 'wallMs'] as const).find((name) => spent[name] >= limits[name]);
  if (!reached) return null;
  return reached === 'wallMs'
    ? `the time limit of ${Math.round(limits.wallMs / 60_000)} min was reached`
    : `the limit of ${limits[reached]} ${reached === 'looks' ? 'queries' : 'investigation turns'} was reached`;
}
