import { type DeployRule, ruleFor } from '../../domain/agents/deploy-rule.js';
import type { Event } from '../../domain/dispatch/event.js';

/** What a message tells. */
export type Seen =
  /** `about`: what it is about; more of that, while somebody has it already, is no new ticket. */
  | {
      readonly event: Event;
      readonly about: string;
      /** Why it needs nobody, unless the owner says what such a deploy is held against. Absent: it needs somebody. */
      readonly isWell?: string;
    }
  /** Nobody has to do anything. */
  | { readonly quiet: string };

/** What is left of it with what deploys are held against: one that went well, and is not measured, is nothing to do. */
export const heldAgainst = (seen: Seen, rules: readonly DeployRule[]): Seen =>
  'event' in seen && seen.isWell !== undefined && !ruleFor(seen.event.fields, rules) ? { quiet: seen.isWell } : seen;
