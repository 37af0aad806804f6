/** The promise that a new symptom is looked at, and its cause found. */
import { covers, type Period, type RunRecord, type Symptom, type TicketView } from '../record.js';
import { BOUNDS } from './bounds.js';
import {
  type Breach,
  findDeadline,
  isOpen,
  listAppearances,
  listCrashes,
  listExcuses,
  listHangs,
  listPeriods,
  listShowing,
  namesCause,
  overlaps,
} from './facts.js';

/** A symptom that gives Medic a reason to look from `fromS`, until its cause ends. */
interface Onset extends Period {
  readonly symptom: Symptom;
  readonly cause: string;
  /** When it first showed. */
  readonly firstS: number;
  /** After an interruption, it takes this long to give that reason again. */
  readonly rebuildS: number;
}

/** The only reasons for which a ticket may leave a symptom alone. */
const LIMITS = [
  /investigated, because (this ticket has (had|reached)|this target had too many|Medic has investigated this symptom)/,
  /limit of [\w ]+ was reached/,
  /has taken over this ticket/,
];

/** Tickets are read every few seconds, so they show a symptom a little later than they have it. */
const READ_WITHIN_S = 10;

export function* checkInvestigations(record: RunRecord): Iterable<Breach> {
  for (const onset of listOnsets(record)) {
    yield* checkFirstLook(record, onset);
    yield* checkOwnLook(record, onset);
    yield* checkNaming(record, onset);
  }
}

/**
 * A cause that hides behind a symptom that was already present gives Medic no reason to look, so it is left out. A
 * periodic cause counts from its second spell, because one short failure opens no ticket.
 */
function listOnsets(record: RunRecord): Onset[] {
  return listAppearances(record).flatMap(({ symptom, spells }) => {
    const [{ cause, fromS, toS }] = spells;
    const stand = record.stands.findLast((one) => one.cause === cause && one.fromS <= fromS)!;
    if (!stand.fault.periodic) return { symptom, cause, firstS: fromS, fromS, toS, rebuildS: 0 };
    const { everyS } = stand.fault.periodic;
    const isShared = record.stands.some(
      (one) => one !== stand && overlaps(one, stand) && one.symptoms.some(({ key }) => key === symptom.key),
    );
    if (fromS !== stand.fromS || isShared) return [];
    return { symptom, cause, firstS: fromS, fromS: fromS + everyS, toS: stand.toS, rebuildS: 2 * everyS };
  });
}

const shows = (view: TicketView, { key }: Symptom): boolean => isOpen(view) && view.symptoms.includes(key);

const includes = ({ symptomKeys }: RunRecord, ids: readonly string[], { key }: Symptom): boolean =>
  ids.some((id) => symptomKeys.get(id) === key);

/** The times at which a symptom's ticket waits as an effect, while a ticket that has claimed the symptom still fails. */
function listClaimedPeriods(record: RunRecord, symptom: Symptom): Period[] {
  const waits = record.views.filter((view) => view.effectOf && shows(view, symptom));
  const claims = record.claims.filter(({ symptoms }) => includes(record, symptoms, symptom));
  const failing = record.views.filter(
    (view) =>
      isOpen(view) &&
      view.symptoms.length > 0 &&
      claims.some(({ ticket, atS }) => ticket === view.ticket && atS < view.toS),
  );
  return waits.flatMap((wait) =>
    failing
      .filter((view) => view.ticket !== wait.ticket && overlaps(view, wait))
      .map((view) => ({ fromS: Math.max(view.fromS, wait.fromS), toS: Math.min(view.toS, wait.toS) })),
  );
}

/** The manual's limit: a check that begins to fail after a repair may be its doing, and so waits for the verdict on it. */
function listVerdictWaits({ views }: RunRecord, { symptom, firstS }: Onset): Period[] {
  const showing = views.filter((view) => view.toS > firstS && shows(view, symptom));
  const end = showing.findIndex(({ phase }) => phase !== 'verifying');
  return symptom.alert ? [] : showing.slice(0, end < 0 ? undefined : end);
}

/** Returns the time by which something is due, unless the fault is over by then or a ticket states a limit. */
function findDueTime(record: RunRecord, onset: Onset, withinS: number, excuses: readonly Period[]): number | undefined {
  const { symptom, firstS, fromS, toS, rebuildS } = onset;
  const queued = record.views.filter((view) => shows(view, symptom) && view.waitsFor.startsWith('its turn'));
  const interruptions = [...excuses, ...queued, ...listVerdictWaits(record, onset)]
    .filter((one) => one.toS > firstS - rebuildS)
    .map((one) => ({ fromS: one.fromS, toS: one.toS + rebuildS }));
  const atS = findDeadline(fromS, withinS, interruptions);
  const lately = { fromS: atS - rebuildS, toS: atS + 1e-3 };
  const isLimited = record.views.some(
    (view) =>
      overlaps(view, lately) && shows(view, symptom) && LIMITS.some((one) => one.test(view.text.replace(/\s+/g, ' '))),
  );
  return atS < toS && !isLimited ? atS : undefined;
}

/** Whichever fault has stopped a node's process, its other symptoms need no look. */
const listLookExcuses = (record: RunRecord, symptom: Symptom): Period[] => [
  ...listExcuses(record, symptom),
  ...listHangs(record),
  ...(symptom.name === 'process-running' ? [] : listCrashes(record, symptom.node)),
];

const wasShowing = ({ views }: RunRecord, ticket: string, symptom: Symptom, atS: number): boolean =>
  views.some(
    (view) =>
      view.ticket === ticket && shows(view, symptom) && overlaps(view, { fromS: atS, toS: atS + READ_WITHIN_S }),
  );

/** For a symptom that its ticket has had before, it is enough to compare fresh evidence with the diagnosis. */
function hasOwnLook(record: RunRecord, { symptom, firstS }: Onset, { fromS, toS }: Period): boolean {
  const isInTime = ({ atS }: { readonly atS: number }) => fromS <= atS && atS <= toS;
  const isReturning = record.views.some((view) => view.fromS < firstS && shows(view, symptom));
  // A closed ticket's evidence is compared before it opens again, so only the result shows.
  const undoings = record.views
    .filter(({ text }) => /reverted\s+is\s+back/.test(text))
    .filter((view) => !record.views.some((one) => one.ticket === view.ticket && isOpen(one) && one.toS === view.fromS))
    .map(({ ticket, fromS: atS }) => ({ ticket, atS }));
  const comparisons = [...record.comparisons, ...undoings];
  return (
    record.looks.some((look) => isInTime(look) && includes(record, look.own, symptom)) ||
    (isReturning && comparisons.some((one) => isInTime(one) && wasShowing(record, one.ticket, symptom, one.atS)))
  );
}

function describePlace(record: RunRecord, symptom: Symptom, atS: number): string {
  const [view] = listShowing(record, symptom, atS);
  return view ? `${view.ticket} is ${view.phase}, and waits for ${view.waitsFor}` : 'no ticket shows it';
}

function* checkFirstLook(record: RunRecord, onset: Onset): Iterable<Breach> {
  const { symptom, cause, firstS } = onset;
  const atS = findDueTime(record, onset, BOUNDS.lookedAtWithinS, listLookExcuses(record, symptom));
  if (!atS || hasOwnLook(record, onset, { fromS: firstS, toS: atS })) return;
  // A symptom that returns to a ticket that still waits as an effect is covered by the earlier claim.
  if (listClaimedPeriods(record, symptom).some((one) => overlaps(one, { fromS: firstS, toS: atS }))) return;
  const isShown = record.looks.some(
    (look) =>
      firstS <= look.atS &&
      look.atS <= atS &&
      (includes(record, look.related, symptom) ||
        look.effects.some((ticket) => wasShowing(record, ticket, symptom, look.atS))),
  );
  const text = `nothing has looked at ${symptom.key} (${cause}); ${describePlace(record, symptom, atS)}`;
  if (!isShown) yield { kind: 'no-look', atS, text };
}

/** A look that has led to a wait does not count once the supposed cause is gone. A lead that has the true cause does. */
function* checkOwnLook(record: RunRecord, onset: Onset): Iterable<Breach> {
  const { symptom, cause, firstS } = onset;
  const claimed = listClaimedPeriods(record, symptom).filter(({ toS }) => toS > firstS);
  const atS = findDueTime(record, onset, BOUNDS.ownLookWithinS, [...listLookExcuses(record, symptom), ...claimed]);
  if (!atS) return;
  const leads = listShowing(record, symptom, atS).map(({ effectOf }) => effectOf);
  if (record.views.some((view) => leads.includes(view.ticket) && covers(view, atS) && namesCause(view, cause))) return;
  const waits = claimed.filter(({ fromS }) => fromS < atS).map(({ fromS }) => fromS);
  if (hasOwnLook(record, onset, { fromS: Math.max(firstS, ...waits), toS: atS })) return;
  yield {
    kind: waits.length > 0 ? 'wrong-claim' : 'no-own-look',
    atS,
    text: `${symptom.key} (${cause}) has had no look of its own; ${describePlace(record, symptom, atS)}`,
  };
}

function* checkNaming(record: RunRecord, onset: Onset): Iterable<Breach> {
  const { symptom, cause } = onset;
  const excuses = [...listExcuses(record, symptom), ...listClaimedPeriods(record, symptom)];
  const atS = findDueTime(record, onset, BOUNDS.investigatedWithinS, excuses);
  if (!atS || record.views.some((view) => view.fromS <= atS && namesCause(view, cause))) return;
  // After its failures, Medic leaves a model alone for five minutes.
  const since = { fromS: record.spells.find((one) => one.cause === cause)!.fromS - 300, toS: atS };
  const withoutModel = listPeriods(record, (one) => one.kind === 'model' && ['fails', 'hangs'].includes(one.mood));
  if (withoutModel.some((one) => overlaps(one, since))) return;
  const [view] = listShowing(record, symptom, atS);
  if (!view)
    yield {
      kind: symptom.alert ? 'alert-not-shown' : 'check-not-shown',
      atS,
      text: `no ticket shows ${symptom.key} or names ${cause}`,
    };
  else
    yield {
      kind: view.service === symptom.service ? 'not-named' : 'wrong-service',
      atS,
      text: `${view.ticket} shows ${symptom.key}, but no ticket names ${cause}`,
    };
}
