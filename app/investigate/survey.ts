import { listViolations } from '../../activities/health.js';
import { usesModel } from '../../activities/query.js';
import { getSubjectContext } from '../../activities/subject-context.js';
import { readAlerts } from '../../src/agents/events/alertmanager.js';
import { type Alert, getReasonToIgnore } from '../../src/domain/dispatch/alert.js';
import { getAlertName, listHostLabels } from '../../src/domain/dispatch/alert-labels.js';
import { type AlertEstate, resolveAlert } from '../../src/domain/dispatch/resolve-alert.js';
import { MedicError } from '../../src/domain/errors.js';
import { instant, isImplicitSubject } from '../../src/domain/ids.js';
import { formatNames } from '../../src/domain/monitor/self-monitor.js';
import { ALERT_PREFIX, fingerprint } from '../../src/domain/monitor/violation.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import { parseState } from '../../src/subject/definition.js';
import { buildAssumedViolations, findNamedTarget } from '../ask/assumed-violations.js';
import type { Inquiry } from '../ask/inquiry.js';
import { buildAlertEstate } from '../intake/alert-estate.js';
import { type AlertSource, describeGaps, fetchAlerts } from '../intake/list-alerts.js';
import type { ListedAlert } from '../intake/sources/alert-list.js';
import { groupIntoIncidents, type Incident } from './incidents.js';
import { findWorkloadInWords, toAlertLabels } from './named-workload.js';
import { type Selector, selectAlerts } from './selector.js';

export interface Survey {
  readonly incidents: readonly Incident[];
  /** Set if the person described a problem, and did not only name alerts or places. */
  readonly question?: string;
  /** The matching alerts that are not investigated, by reason. */
  readonly skipped: Readonly<Record<'silenced' | 'inhibited' | 'pending' | 'informational', number>>;
  /** The names of the firing alerts that do not match. */
  readonly otherAlerts: readonly string[];
  /** False if there is no source of alerts, or one could not be read in full. */
  readonly isComplete: boolean;
  /** One message for each source that could not be read. */
  readonly unreadable: readonly string[];
  /** The reasons why a source that answered may have left alerts out. */
  readonly incomplete: readonly string[];
  readonly sourceNotes: readonly string[];
}

/** Finds what there is to investigate. Throws `MEDIC_ALERTS_UNREADABLE` if that cannot be known. */
export async function survey(inquiry: Inquiry, sources: readonly AlertSource[], selector: Selector): Promise<Survey> {
  const { settings, subjectContexts, secrets } = inquiry;
  const estate = buildAlertEstate(settings, subjectContexts);
  const { listed, unreadable, incomplete, sourceNotes } = await fetchAll(sources, secrets);
  const all = await readAlerts(listed, { known: secrets });
  const states = new Map(all.map(({ key }, at) => [key, listed[at]?.state]));
  const known = findKnownNames(selector.words, estate);
  const { alerts, hasOtherWords } = selectAlerts(all, selector, known);
  const inState = (state: ListedAlert['state'], among = alerts) => among.filter(({ key }) => states.get(key) === state);
  const firing = await groupIntoIncidents(inState('active'), estate, subjectContexts);
  const isComplaint = hasOtherWords && selector.words.length > 1;
  const isOnlyPlace = known.size === selector.words.length && known.size > 0 && !selector.hasFilters;
  const incidents =
    firing.length === 0 && (isComplaint || isOnlyPlace) ? [await buildComplaint(inquiry, selector, estate)] : firing;
  if (incidents.length === 0 && unreadable.length === sources.length)
    throw new MedicError(
      'MEDIC_ALERTS_UNREADABLE',
      unreadable.join('; ') || 'no Prometheus or Alertmanager is configured',
    );
  const selected = new Set(alerts);
  return {
    incidents,
    ...(isComplaint && { question: selector.text }),
    skipped: {
      silenced: inState('silenced').length,
      inhibited: inState('inhibited').length,
      pending: inState('pending').length,
      informational:
        inState('heartbeat').length + inState('active').length - firing.flatMap((one) => one.alerts).length,
    },
    otherAlerts: [...new Set(inState('active', all).flatMap((one) => (selected.has(one) ? [] : getAlertName(one))))],
    isComplete: sources.length > 0 && unreadable.length === 0 && incomplete.length === 0,
    unreadable,
    incomplete,
    sourceNotes: [...sourceNotes, ...noteHeartbeats(inState('heartbeat'))],
  };
}

/** People also write such a rule to try their alerting, and would wonder where its alert went. */
function noteHeartbeats(alerts: readonly Alert[]): string[] {
  const names = new Set(alerts.flatMap((alert) => (getReasonToIgnore(alert) ? [] : getAlertName(alert))));
  return names.size > 0 ? [`left out as a heartbeat, because its rule is always true: ${formatNames([...names])}`] : [];
}

async function fetchAll(sources: readonly AlertSource[], known: readonly string[]) {
  const answers = await Promise.all(
    sources.map(async (source) => ({ url: source.tool.url, ...(await fetchAlerts(source, process.env)) })),
  );
  const lists = answers.flatMap((answer) => (answer.ok ? { url: answer.url, ...answer.value } : []));
  const alerts = lists.flatMap((list) => list.alerts);
  // An alert that fires at one source may be only pending or silenced at another.
  const activeLast = [...alerts, ...alerts.filter(({ state }) => state === 'active')];
  return {
    listed: [...new Map(activeLast.map((alert) => [alert.key, alert])).values()],
    unreadable: answers.flatMap((answer) =>
      answer.ok ? [] : `cannot read the alerts at ${answer.url}: ${answer.why}`,
    ),
    incomplete: lists.flatMap(({ url, gaps }) => describeGaps(url, gaps, { known })),
    sourceNotes: lists.flatMap(({ notes }) => notes),
  };
}

function findKnownNames(words: readonly string[], estate: AlertEstate): ReadonlyMap<string, (alert: Alert) => boolean> {
  const known = new Map<string, (alert: Alert) => boolean>();
  for (const word of words) {
    const host = estate.findHost(word);
    if (estate.services.has(word)) known.set(word, (alert) => resolveAlert(alert, estate).subject === word);
    else if (host) known.set(word, ({ labels }) => listHostLabels(labels).some((one) => estate.findHost(one) === host));
    else if ([...estate.services.values()].some(({ findNodeAt }) => findNodeAt?.(word)))
      known.set(word, (alert) => resolveAlert(alert, estate).target === word);
  }
  return known;
}

const COMPLAINT = `${ALERT_PREFIX}Complaint`;

/** Treats a person's words as an alert about the service, host or workload that they name. */
async function buildComplaint(inquiry: Inquiry, { text, words }: Selector, estate: AlertEstate): Promise<Incident> {
  const service = words.find((word) => estate.services.has(word)) ?? '';
  const places = words
    .map((instance) => resolveAlert({ labels: { service, instance } }, estate))
    .filter(({ kind }) => kind !== 'nothing');
  const workload = places.length > 0 ? undefined : await findWorkloadInWords(words, estate, inquiry.subjectContexts);
  const place = workload
    ? resolveAlert({ labels: toAlertLabels(workload) }, estate)
    : (places.find((one) => one.target) ?? places[0]);
  const subject = place?.subject ?? estate.catchAll;
  const target = place?.target ?? null;
  const common = { severity: 'medium', since: instant(Date.now()) } as const;
  const message = `a user asked${words.length > 1 ? ':' : ' about'} ${toOneLine(text, 200)}`;
  const own = {
    ...common,
    invariant: COMPLAINT,
    fingerprint: fingerprint(subject, COMPLAINT, target),
    target,
    message,
    workload,
  };
  const assumed = isImplicitSubject(subject) ? [] : await assumeFailure(inquiry, subject, text);
  return { ...common, subject, alerts: [], violations: [...assumed, own] };
}

/** The rules start from a check, so they get those that fail, or else the one that the words suggest. */
async function assumeFailure(inquiry: Inquiry, name: string, text: string) {
  const context = getSubjectContext(inquiry.subjectContexts, name);
  const { subject } = context;
  // A model is told which checks have no result yet, and can wait for those that matter.
  const { evidence } = await inquiry.observeState(name, { waits: !usesModel(context) });
  const clusterState = parseState(subject, await inquiry.evidence.get(evidence.sha256));
  const target = findNamedTarget(text, subject, clusterState);
  const broken = listViolations(subject, clusterState, evidence.at).filter((one) => !target || one.target === target);
  return broken.length > 0 || !target ? broken : buildAssumedViolations(subject, { text, target, clusterState });
}
