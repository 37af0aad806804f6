import { patched } from '@temporalio/workflow';
import type { CorrelationRules } from '../src/domain/dispatch/correlation.js';

/*
 * The version switches of the dispatcher and the gate, whose runs outlive an upgrade. The ticket has only the one in
 * ticket-entry.ts.
 *
 * Besides the patches below, these recorded values act as switches. An old history lacks them, and so needs no patch.
 *
 * | Value | Recorded in | Switches on |
 * |---|---|---|
 * | `ownerQueue` | A report | Activities on the service's owner |
 * | `episodes` | The result of `admit` | Episodes, and one ticket for a pod and its replacements |
 * | `needsSymptoms` | The signal `reopened` | Current symptoms for a reset ticket |
 * | `symptoms` | The gate's update `join` | Grouping by the diagnosis |
 * | `facts` | The gate's update `page` | Paging by `decidePage` |
 */

type Patch =
  | 'cleared-risks-stay-apart'
  | 'consequences-are-merged'
  | 'dispatcher-history-is-short'
  | 'involved-nodes-stay-together'
  | 'later-freezes-stay'
  | 'leftovers-are-dropped'
  | 'messages-are-checked'
  | 'opening-is-weighed'
  | 'returned-changes-reopen'
  | 'silences-hold-other-tickets'
  | 'storms-stay-apart'
  | 'symptoms-are-refreshed'
  | 'told-to-lists'
  | 'worse-symptoms-are-routed';

/** Temporal's `patched()`, for the listed IDs only. */
export const hasPatch: (id: Patch) => boolean = patched;

/**
 * Returns the rules for grouping violations into tickets. To keep replay deterministic, the rules match the Medic
 * version that recorded this workflow history. Older versions differed in three ways. If a burst of violations had opened
 * one shared ticket, they added later faults to that ticket too. They also did not tell a ticket when its symptoms got
 * worse, and added an unrelated fault to the ticket of a risk that had just cleared.
 */
export const getCorrelationRules = (): CorrelationRules => ({
  storms: hasPatch('storms-stay-apart') ? 'apart' : 'together',
  routesWorseSymptoms: hasPatch('worse-symptoms-are-routed'),
  keepsClearedRisksApart: hasPatch('cleared-risks-stay-apart'),
  keepsInvolvedNodes: hasPatch('involved-nodes-stay-together'),
});
