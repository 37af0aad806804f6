import type { UserMessage } from '../approval/approval.js';
import { type Instant, msBetween, type Target } from '../ids.js';
import { formatNames } from '../monitor/self-monitor.js';
import { isAlert, type Report, type Violation } from '../monitor/violation.js';
import { addMs } from '../ticket/waits.js';
import type { Silence, SilenceScope } from './silence.js';

/** During a window, the target's violations are recorded but open no tickets, and Medic does not act on it. */
export interface MaintenanceWindow {
  /** The ID that users type, such as `m3`. */
  readonly id: string;
  /** The node or other part under maintenance, or `null` for the whole service. */
  readonly target: Target | null;
  readonly from: Instant;
  readonly until: Instant;
  readonly by: string;
  readonly reason: string;
  readonly recorded: readonly RecordedViolation[];
  /** The user who ended the window. Omitted if it expired or is still open. */
  readonly endedBy?: string;
  /** True if the request to end the window was signed. Missing in records from older versions. */
  readonly signed?: boolean;
  /** Set if the window follows an Alertmanager silence. Its scope then applies, and `target` only describes it. */
  readonly silence?: SilenceScope & { readonly id: string };
}

/** A violation that opened no ticket because of a maintenance window. */
export interface RecordedViolation {
  readonly violation: Violation;
  readonly firstAt: Instant;
  readonly lastAt: Instant;
  /** True if the violation has not been seen to clear. */
  readonly isActive: boolean;
}

/** A service's maintenance windows. They are bounded in number and part of the dispatcher workflow's state. */
export interface MaintenanceState {
  readonly nextNumber: number;
  readonly open: readonly MaintenanceWindow[];
  /** Ended windows, newest last. */
  readonly past: readonly MaintenanceWindow[];
}

export const NO_MAINTENANCE: MaintenanceState = { nextNumber: 1, open: [], past: [] };

/** Payload of the dispatcher workflow's `maintain` update. */
export interface MaintenanceRequest {
  readonly target: Target | null;
  readonly forMs: number;
  readonly by: string;
  readonly reason: string;
}

/** Maximum window length. A longer window would be forgotten, along with any faults that it hides. */
export const MAX_WINDOW_MS = 7 * 86_400_000;
const MAX_OPEN_WINDOWS = 50;
const MAX_PAST_WINDOWS = 20;
const MAX_RECORDED_VIOLATIONS = 50;

/** Payload of the `endMaintenance` update. */
export interface EndMaintenanceRequest extends UserMessage {
  readonly id: string;
}

/** The ID is unique across services, so a signature cannot be reused to end another window. */
export const getWindowSigningId = (subject: string, { id, from }: MaintenanceWindow): string =>
  `${subject} ${id} ${from}`;

export function validateMaintenanceRequest(request: MaintenanceRequest, maintenance: MaintenanceState): string | null {
  const { target, forMs, by, reason } = request ?? {};
  if (target !== null && (typeof target !== 'string' || target === ''))
    return 'the target must be a name, or null for all targets';
  if (typeof by !== 'string' || typeof reason !== 'string') return 'expected {target, forMs, by, reason}';
  if (!Number.isFinite(forMs) || forMs <= 0) return 'the duration must be positive';
  if (forMs > MAX_WINDOW_MS) return `a maintenance window can last at most ${MAX_WINDOW_MS / 86_400_000} days`;
  return maintenance.open.filter(({ silence }) => !silence).length < MAX_OPEN_WINDOWS
    ? null
    : `the limit of ${MAX_OPEN_WINDOWS} open maintenance windows has been reached`;
}

export function openWindow(
  maintenance: MaintenanceState,
  { target, forMs, by, reason }: MaintenanceRequest,
  now: Instant,
): { readonly maintenance: MaintenanceState; readonly window: MaintenanceWindow } {
  const id = `m${maintenance.nextNumber}`;
  const window = { id, target, from: now, until: addMs(now, forMs), by, reason, recorded: [] };
  return {
    window,
    maintenance: { ...maintenance, nextNumber: maintenance.nextNumber + 1, open: [...maintenance.open, window] },
  };
}

/** Opens, updates and ends the windows of silences. One that a person has ended in Medic stays ended. */
export function followSilences(state: MaintenanceState, silences: readonly Silence[], now: Instant): MaintenanceState {
  const endedByHand = [...state.open, ...state.past].flatMap(({ endedBy, silence }) => (endedBy ? silence?.id : []));
  const current = silences
    .filter(({ id, until }) => msBetween(now, until) > 0 && !endedByHand.includes(id))
    .toSorted((a, b) => Number(isPartial(a)) - Number(isPartial(b)))
    .slice(0, MAX_OPEN_WINDOWS);
  const kept = state.open.map((window) => {
    if (!window.silence) return window;
    const latest = current.find(({ id }) => id === window.silence?.id);
    if (!latest) return isRunning(window, now) ? { ...window, until: now } : window;
    return { ...window, ...toWindowFields(latest) };
  });
  const added = current
    .filter(({ id }) => !kept.some(({ silence }) => silence?.id === id))
    .map((silence, at) => ({ id: `m${state.nextNumber + at}`, from: now, recorded: [], ...toWindowFields(silence) }));
  return { ...state, nextNumber: state.nextNumber + added.length, open: [...kept, ...added] };
}

function toWindowFields({ until, by, reason, ...silence }: Silence) {
  const { targets, checks = [], severities = [] } = silence;
  const places = targets ? formatNames(targets) : null;
  const target = isPartial(silence) ? `${places ?? 'all'} (only ${formatNames([...checks, ...severities])})` : places;
  return { target, until, by: `${by} (silence)`, reason, silence };
}

const isPartial = ({ checks, severities }: SilenceScope = {}): boolean => Boolean(checks ?? severities);

/** `null` stands for the whole service. */
function coversTarget({ target: own, silence }: MaintenanceWindow, target: Target | null): boolean {
  if (!silence) return own === null || own === target;
  return !silence.targets || (target !== null && silence.targets.includes(target));
}

const coversKind = ({ silence }: MaintenanceWindow, { invariant, severity }: Violation): boolean =>
  (silence?.checks?.includes(invariant) ?? true) && (silence?.severities?.includes(severity) ?? true);

/**
 * Finds the window that holds back a step on `target`. A silence of only some checks or alerts holds back only a ticket
 * all of whose `symptoms` it covers.
 */
export const findActiveWindow = (
  maintenance: MaintenanceState,
  target: Target,
  now: Instant,
  symptoms: readonly Violation[] = [],
): MaintenanceWindow | null =>
  maintenance.open.find((window) => {
    if (!isRunning(window, now)) return false;
    if (!isPartial(window.silence)) return coversTarget(window, target);
    return symptoms.length > 0 && symptoms.every((one) => coversTarget(window, one.target) && coversKind(window, one));
  }) ?? null;

/**
 * Finds a silence of what is wrong with `target`, for a step of another service's ticket. It must cover one of
 * the target's failing checks, or all of its symptoms. Those that a window has kept off the tickets count too.
 */
export function findSilenceOfTarget(
  { open }: MaintenanceState,
  target: Target,
  now: Instant,
  ticketed: readonly Violation[],
): MaintenanceWindow | null {
  const suppressed = open.flatMap(({ recorded }) => recorded.flatMap((one) => (one.isActive ? one.violation : [])));
  const all = [...ticketed, ...suppressed];
  const place = all.some((one) => one.target === target) ? target : null;
  const symptoms = all.filter((one) => one.target === place);
  const holdsBack = (window: MaintenanceWindow) =>
    symptoms.some(
      (one) => coversKind(window, one) && (!isAlert(one) || symptoms.every((each) => coversKind(window, each))),
    );
  return open.find((window) => isRunning(window, now) && coversTarget(window, target) && holdsBack(window)) ?? null;
}

export const listExpiredWindows = ({ open }: MaintenanceState, now: Instant): readonly MaintenanceWindow[] =>
  open.filter((window) => !isRunning(window, now));

const isRunning = ({ until }: MaintenanceWindow, now: Instant): boolean => msBetween(now, until) > 0;

/** A silence can last longer than a timer can. */
export const getMsUntilNextWindowEnd = ({ open }: MaintenanceState, now: Instant): number | null =>
  open.length === 0 ? null : Math.max(0, Math.min(MAX_WINDOW_MS, ...open.map(({ until }) => msBetween(now, until))));

export interface SuppressionResult {
  readonly maintenance: MaintenanceState;
  /** The report without the suppressed violations. Tickets are opened from it. */
  readonly report: Report;
}

/**
 * Moves the violations that a maintenance window covers out of the monitor's report and records them in the window.
 * Violations already on a ticket (`known` fingerprints) stay in the report.
 *
 * While a target under maintenance fails a check, its window also covers cluster-wide violations, which are probably
 * side effects. Critical ones are not covered, because they indicate a fault beyond the planned work.
 */
export function suppressViolations(
  maintenance: MaintenanceState,
  report: Report,
  known: ReadonlySet<string>,
): SuppressionResult {
  if (maintenance.open.length === 0) return { maintenance, report };
  const fresh = report.active.filter(({ fingerprint }) => !known.has(fingerprint));
  const open = maintenance.open.map((window) => applyReportToWindow(window, fresh, report));
  const isHeld = (violation: Violation) => open.some((window) => isSuppressedBy(window, violation));
  const active = report.active.filter((violation) => known.has(violation.fingerprint) || !isHeld(violation));
  return { maintenance: { ...maintenance, open }, report: { ...report, active } };
}

/**
 * Checks whether a maintenance window suppresses a violation. A window suppresses every violation that it has recorded,
 * except that a window for one target, such as a node, never suppresses a critical cluster-wide violation.
 */
const isSuppressedBy = (window: MaintenanceWindow, violation: Violation): boolean =>
  (coversTarget(window, null) || violation.target !== null || violation.severity !== 'critical') &&
  // A silence may have been narrowed since it recorded the violation.
  (!window.silence || violation.target === null || coversTarget(window, violation.target)) &&
  coversKind(window, violation) &&
  window.recorded.some((entry) => entry.violation.fingerprint === violation.fingerprint);

function applyReportToWindow(
  window: MaintenanceWindow,
  fresh: readonly Violation[],
  report: Report,
): MaintenanceWindow {
  if (!isRunning(window, report.at)) return window;
  // Alertmanager has applied its silences already, so an alert that arrives matches none of them.
  const eligible = fresh.filter((one) => coversKind(window, one) && !(window.silence && isAlert(one)));
  const own = eligible.filter(({ target }) => target !== null && coversTarget(window, target));
  const still = buildStillActivePredicate(report);
  const known = window.recorded.map((entry) => (still(entry.violation) ? entry : { ...entry, isActive: false }));
  const hasOwn = own.length > 0 || known.some(({ isActive, violation }) => isActive && violation.target !== null);
  const symptoms = eligible.filter(
    ({ target, severity }) => target === null && (coversTarget(window, null) || (hasOwn && severity !== 'critical')),
  );
  return { ...window, recorded: recordViolations(known, [...own, ...symptoms], report.at) };
}

/**
 * Builds a predicate that checks whether a recorded violation is still active. As on a ticket, a violation ends when
 * the monitor reports it as cleared. It also ends when the monitor stops listing it in `active` or `suspect`, provided
 * that its health check has had data for enough consecutive samples.
 */
function buildStillActivePredicate(report: Report): (violation: Violation) => boolean {
  const { active, suspect, judged, cleared = [] } = report;
  const held = new Set([...active.map(({ fingerprint }) => fingerprint), ...suspect]);
  return ({ fingerprint, invariant }) =>
    !cleared.includes(fingerprint) && (held.has(fingerprint) || !judged.includes(invariant));
}

function recordViolations(
  known: readonly RecordedViolation[],
  seen: readonly Violation[],
  at: Instant,
): readonly RecordedViolation[] {
  const names = new Map(seen.map((violation) => [violation.fingerprint, violation]));
  const again = known.map((entry) => {
    const violation = names.get(entry.violation.fingerprint);
    return violation ? { ...entry, violation, lastAt: at, isActive: true } : entry;
  });
  const old = new Set(known.map(({ violation }) => violation.fingerprint));
  const added = seen
    .filter(({ fingerprint }) => !old.has(fingerprint))
    .map((violation) => ({ violation, firstAt: at, lastAt: at, isActive: true }));
  // A maintenance window records only a limited number of violations. Any further violations are not suppressed, and
  // open tickets as usual.
  return [...again, ...added].slice(0, MAX_RECORDED_VIOLATIONS);
}

/** Returns the uncleared violations, which now open tickets unless another window covers them. */
export function closeWindow(
  maintenance: MaintenanceState,
  id: string,
  { now, by }: { readonly now: Instant; readonly by?: string },
): { readonly maintenance: MaintenanceState; readonly left: readonly Violation[] } {
  const window = maintenance.open.find((each) => each.id === id);
  if (!window) return { maintenance, left: [] };
  const until = msBetween(now, window.until) > 0 ? now : window.until;
  const ended = { ...window, until, ...(by === undefined ? {} : { endedBy: by }) };
  return {
    maintenance: {
      ...maintenance,
      open: maintenance.open.filter((each) => each.id !== id),
      past: [...maintenance.past, ended].slice(-MAX_PAST_WINDOWS),
    },
    left: window.recorded.flatMap(({ isActive, violation }) => (isActive ? [violation] : [])),
  };
}
