import type { DispatcherState } from '../../src/domain/dispatch/dispatcher.js';
import type { GateState } from '../../src/domain/fleet/state.js';
import { hasPatch } from '../patches.js';
import { page, slot, texts, ticket, time, trackedTicket, violation } from './payloads.js';
import { listOf, number, objectOf, type Shape, text } from './shape.js';

/* Up to version 0.3.0, the dispatcher and the gate acted on malformed messages. This file removes what those left. */

type ListShapes<State> = { readonly [List in keyof State]?: Shape };

export const DISPATCHER_LISTS: ListShapes<DispatcherState> = {
  tickets: objectOf({ id: ticket, openedAt: time, active: listOf(violation) }),
  resolved: objectOf({ ticket, at: time, fingerprints: texts }),
};

export const GATE_LISTS: ListShapes<GateState> = {
  pages: page,
  queue: slot,
  tickets: trackedTicket,
  holds: objectOf({ ticket, run: text, hosts: texts, verifyMs: number }),
  heldPlans: objectOf({ ticket, unattended: texts }),
};

/** The lists and entries that have passed. State is never changed in place, so each needs to be checked only once. */
const passed = new WeakSet<object>();

function keepValid(entries: readonly object[], shape: Shape): readonly object[] {
  if (passed.has(entries)) return entries;
  const valid = entries.filter((entry) => passed.has(entry) || shape(entry) === null);
  for (const entry of valid) passed.add(entry);
  if (valid.length === entries.length) passed.add(entries);
  return valid;
}

/**
 * A dispatcher or gate that stored a malformed message fails on a later, valid one. Dropping those entries lets it
 * recover on upgrade, with its freezes and tickets.
 */
export function dropLeftovers<State extends object>(state: State, lists: ListShapes<State>): State {
  const cleaned = Object.entries(lists as Record<string, Shape>).flatMap(([name, shape]) => {
    const entries = Reflect.get(state, name) as readonly object[];
    const valid = keepValid(entries, shape);
    return valid.length < entries.length ? [[name, valid] as const] : [];
  });
  return cleaned.length > 0 && hasPatch('leftovers-are-dropped') ? { ...state, ...Object.fromEntries(cleaned) } : state;
}
