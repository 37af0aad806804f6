import { type DeployRule, findDeployRule } from '../../domain/agents/deploy-rule.js';
import type { Event } from '../../domain/dispatch/event.js';

/** The interpretation of an incoming message. */
export type ParsedEvent =
  /**
   * `about` is the deduplication key. Further events with the same key open no new ticket while one is being handled.
   */
  | {
      readonly event: Event;
      readonly about: string;
      /**
       * The reason that no action is needed unless the owner has configured objectives for this deploy. If omitted, the
       * event needs attention.
       */
      readonly isWell?: string;
    }
  /** No action is needed. */
  | { readonly quiet: string };

/** Applies the deploy rules to an event. A successful deploy that matches no rule needs no action. */
export const applyDeployRules = (seen: ParsedEvent, rules: readonly DeployRule[]): ParsedEvent =>
  'event' in seen && seen.isWell !== undefined && !findDeployRule(seen.event.fields, rules)
    ? { quiet: seen.isWell }
    : seen;
