import { condition } from '@temporalio/workflow';
import { correlate, type Dispatch } from '../src/domain/dispatch/correlation.js';
import { type DispatcherState, getMaintenanceState } from '../src/domain/dispatch/dispatcher.js';
import {
  closeWindow,
  type EndMaintenanceRequest,
  getMsUntilNextWindowEnd,
  getWindowSigningId,
  listExpiredWindows,
  type MaintenanceRequest,
  type MaintenanceWindow,
  openWindow,
  suppressViolations,
  validateMaintenanceRequest,
} from '../src/domain/dispatch/maintenance.js';
import type { Instant } from '../src/domain/ids.js';
import type { Report, Violation } from '../src/domain/monitor/violation.js';
import { catchActivityFailure, queryActivities } from './activity-options.js';
import type { DispatcherContext } from './dispatcher-context.js';
import { authoriseReopening, isAuthorisationRequired } from './freeze.js';
import { createRefusal } from './messages/handlers.js';
import { getCorrelationRules } from './patches.js';

export function refuseMisshapen({ get }: DispatcherContext, request: MaintenanceRequest): void {
  const fault = validateMaintenanceRequest(request, getMaintenanceState(get()));
  if (fault) throw createRefusal('MEDIC_MAINTENANCE_SHAPE', fault);
}

/** Opens a maintenance window. Rejects an unknown target, unless the service's targets cannot be listed now. */
export async function openMaintenanceWindow(
  context: DispatcherContext,
  request: MaintenanceRequest,
): Promise<MaintenanceWindow> {
  const { target } = request;
  if (target !== null) await validateTarget(context, target);
  const opened = openWindow(getMaintenanceState(context.get()), request, context.now());
  context.update((dispatcher) => ({ ...dispatcher, maintenance: opened.maintenance }));
  return opened.window;
}

async function validateTarget({ subject, get }: DispatcherContext, target: string): Promise<void> {
  const targetsResult = await catchActivityFailure(
    queryActivities.targets.executeWithOptions({ summary: `check that ${target} is a target of ${subject}` }, [
      { subject },
    ]),
  );
  const members = targetsResult.ok ? targetsResult.value : [];
  const violated = get().tickets.flatMap(({ active }) => active.map((violation) => violation.target));
  if (members.length === 0 || [...members, ...violated].includes(target)) return;
  throw createRefusal(
    'MEDIC_MAINTENANCE_TARGET',
    `${subject} has no target named ${target}; valid targets: ${members.join(', ')}`,
  );
}

export const validateWindowEnd = (context: DispatcherContext, end: EndMaintenanceRequest): void =>
  void requireOpenWindow(context, end);

/** Requires an authorized requester. The main loop then opens tickets for the remaining violations. */
export async function endMaintenanceWindow(
  context: DispatcherContext,
  end: EndMaintenanceRequest,
): Promise<MaintenanceWindow> {
  const run = getWindowSigningId(context.subject, requireOpenWindow(context, end));
  const signed = isAuthorisationRequired()
    ? await authoriseReopening(context, { purpose: 'end of maintenance', run, request: end })
    : undefined;
  const ended = { ...requireOpenWindow(context, end), until: context.now(), endedBy: end.by, signed };
  const maintenanceState = getMaintenanceState(context.get());
  const open = maintenanceState.open.map((window) => (window.id === end.id ? ended : window));
  context.update((dispatcher) => ({ ...dispatcher, maintenance: { ...maintenanceState, open } }));
  return ended;
}

/** Returns the open window or throws. The window may have ended while the requester was being authorized. */
function requireOpenWindow({ get }: DispatcherContext, { id }: EndMaintenanceRequest): MaintenanceWindow {
  const window = getMaintenanceState(get()).open.find((each) => each.id === id);
  if (!window) throw createRefusal('MEDIC_MAINTENANCE_UNKNOWN', `there is no open maintenance window ${id}`);
  return window;
}

/** The suppressed violations are recorded in the maintenance windows that cover them. */
export function filterSuppressedViolations({ get, update }: DispatcherContext, report: Report): Report {
  const dispatcher = get();
  const known = new Set(dispatcher.tickets.flatMap(({ active }) => active.map(({ fingerprint }) => fingerprint)));
  const held = suppressViolations(getMaintenanceState(dispatcher), report, known);
  if (held.maintenance !== getMaintenanceState(dispatcher))
    update((now) => ({ ...now, maintenance: held.maintenance }));
  return held.report;
}

/** Returns the tickets to open or update for violations that are left uncovered, or `null` if none expired. */
export function closeExpiredWindows(context: DispatcherContext): Dispatch | null {
  const at = context.now();
  const over = listExpiredWindows(getMaintenanceState(context.get()), at);
  if (over.length === 0) return null;
  const left: Violation[] = [];
  for (const { id, endedBy } of over) {
    const closed = closeWindow(getMaintenanceState(context.get()), id, { now: at, by: endedBy });
    context.update((dispatcher) => ({ ...dispatcher, maintenance: closed.maintenance }));
    left.push(...closed.left);
  }
  const active = [...new Map(left.map((violation) => [violation.fingerprint, violation])).values()];
  const report = { subject: context.subject, seq: 0, watch: 'maintenance', at, active, suspect: [], judged: [] };
  return correlate(context.get().tickets, filterSuppressedViolations(context, report), getCorrelationRules());
}

/** Sets no timer if no window is open, which keeps older workflow histories replayable. */
export async function waitUntilWokenOrWindowEnds({ get, now }: DispatcherContext, woken: () => boolean): Promise<void> {
  const leftMs = getMsUntilNextWindowEnd(getMaintenanceState(get()), now());
  const changed = getMaintenanceState(get()).open;
  const isDifferent = () => getMaintenanceState(get()).open.length !== changed.length || hasExpiredWindow(get(), now());
  const isWoken = () => woken() || isDifferent();
  if (leftMs === null) await condition(isWoken);
  else if (leftMs > 0) await condition(isWoken, leftMs, { summary: 'waiting until a maintenance window ends' });
}

const hasExpiredWindow = (dispatcher: DispatcherState, now: Instant): boolean =>
  listExpiredWindows(getMaintenanceState(dispatcher), now).length > 0;
