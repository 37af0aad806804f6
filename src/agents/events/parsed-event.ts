import { type DeployRule, findDeployRule } from '../../domain/agents/deploy-rule.js';
import type { Event } from '../../domain/dispatch/event.js';

export type ParsedEvent =
  /** While a ticket for the key `about` is being handled, further events with that key open no new ticket. */
  | {
      readonly event: Event;
      readonly about: string;
      /**
       * Set for a successful deploy, which is ignored unless medic.yaml lists metrics to check after it. The value is
       * the reason to give for ignoring the event. If omitted, the event needs attention.
       */
      readonly isWell?: string;
    }
  /** A message that needs no action. `quiet` gives the reason. */
  | { readonly quiet: string };

/** Applies the configured deploy rules to an event. A successful deploy that matches no rule needs no action. */
export const applyDeployRules = (seen: ParsedEvent, rules: readonly DeployRule[]): ParsedEvent =>
  'event' in seen && seen.isWell !== undefined && !findDeployRule(seen.event.fields, rules)
    ? { quiet: seen.isWell }
    : seen;
