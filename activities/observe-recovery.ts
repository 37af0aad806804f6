import pTimeout from 'p-timeout';
import type { Cause } from '../src/domain/diagnosis/cause.js';
import type { Hypothesis } from '../src/domain/diagnosis/hypothesis.js';
import type { ReasonerResult } from '../src/domain/diagnosis/next-step.js';
import type { ReasonerInput } from '../src/domain/diagnosis/reasoner-input.js';
import { describeUnreadNode, type ObservedRecovery, type RecoveredNode } from '../src/domain/drift/recovery.js';
import { type Instant, instant, type Target } from '../src/domain/ids.js';
import { isAlert } from '../src/domain/monitor/violation.js';
import { listUnclearedAlerts } from '../src/domain/ticket/alerts.js';
import { listRemovedNodes } from '../src/domain/ticket/gone-nodes.js';
import { isInquiry } from '../src/domain/ticket/inquiry.js';
import { getLastDiagnosis, getLastRecovery } from '../src/domain/ticket/manual-fix.js';
import { getIncidentStart, listAllViolations, type Ticket } from '../src/domain/ticket/ticket.js';
import { planRepeat } from '../src/drift/rules/repeat.js';
import type { ChangeLog } from '../src/evidence/change-log.js';
import type { WatchedNode } from '../src/subject/type.js';
import { findVisibleService, listVisibleServices } from './estate.js';
import { listFailingFingerprints, listUnknownChecks } from './health.js';
import { listPlaces, listResidents, surveyHosts } from './host-sight.js';
import { readSecrets } from './query-route.js';
import { getSubjectContext, type SubjectContext, type SubjectContexts } from './subject-context.js';

type Named = Pick<Cause, 'service' | 'target'>;
type Symptoms = Pick<Ticket, 'subject' | 'violations' | 'cleared'>;

const MAX_NODES = 5;
const MAX_CHANGES = 50;
const TIMEOUT_MS = 40_000;

const listSuspected = (hypotheses: readonly Pick<Hypothesis, 'status' | 'cause'>[]): Named[] =>
  hypotheses.flatMap(({ status, cause }) => (status === 'supported' || status === 'confirmed' ? cause : []));

/** Stores how the nodes look during the fault. While a ticket's own queries may still read a node, this does not. */
export async function keepBrokenNodes(
  contexts: SubjectContexts,
  input: Symptoms & Pick<ReasonerInput, 'ticket' | 'reopenedAt' | 'hypotheses' | 'followUp'>,
  { nextStep, hypotheses = [] }: Partial<ReasonerResult> = {},
): Promise<void> {
  const { ticket, subject, violations, reopenedAt } = input;
  if (violations.length === 0 || isInquiry(ticket) || input.followUp) return;
  const [start = ''] = listAllViolations(input)
    .map((one) => one.since)
    .sort();
  const planned = nextStep?.kind === 'propose' ? [nextStep.proposal.cause, ...nextStep.proposal.steps] : [];
  const named = [...planned, ...listSuspected([...hypotheses, ...input.hypotheses])];
  for (const service of new Set([subject, ...named.flatMap((one) => one.service ?? [])])) {
    const context = findVisibleService(contexts, subject, service);
    if (!context?.recoveries) continue;
    const nodes = await selectNodes(contexts, context, input, listTargets(named, service, subject));
    for (const node of nodes.slice(0, MAX_NODES))
      await context.recoveries.keep(node, { ticket, since: reopenedAt ?? start }, nextStep?.kind !== 'look');
  }
}

const listTargets = (named: readonly Named[], service: string, own: string): Target[] =>
  named.flatMap((one) => ((one.service ?? own) === service ? one.target : []));

/** If nothing names a node, any of them may have the fault. An alert about a host may be about a unit that is down. */
async function selectNodes(
  contexts: SubjectContexts,
  context: SubjectContext,
  symptoms: Symptoms,
  targets: readonly Target[],
): Promise<readonly WatchedNode[]> {
  const isOwn = context.subject.name === symptoms.subject;
  const violations = isOwn ? listAllViolations(symptoms) : [];
  const names = new Set([...targets, ...violations.flatMap(({ target, involves = [] }) => [target, ...involves])]);
  const survey = isOwn ? null : surveyHosts(contexts, symptoms.subject);
  const nodes = await (context.recoveries?.listNodes?.() ?? context.listNodes?.());
  const all = (nodes ?? []).filter(({ host }) => survey?.isOpen(context, host) ?? true);
  const named = [...names].flatMap((name) => all.find((one) => one.name === name) ?? []);
  const down = all.filter(({ isUp }) => !isUp);
  return [...new Set(named.length === 0 ? [...down, ...all] : [...named, ...(violations.some(isAlert) ? down : [])])];
}

/** Returns `undefined` unless the closed ticket's symptoms cleared without a step of Medic's. */
export async function observeRecovery(
  contexts: SubjectContexts,
  ticket: Ticket,
  now: () => number,
  changeLog?: Pick<ChangeLog, 'list'>,
): Promise<ObservedRecovery | undefined> {
  const own = getSubjectContext(contexts, ticket.subject);
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const until = isUnexplained(ticket) && (await findRecoveryTime(own, ticket, now, signal));
  if (!until) return undefined;
  const starts = [getIncidentStart(ticket), ticket.symptomLog?.reopenedAt, findLastStep(ticket)];
  const fault = { ticket: ticket.id, since: starts.map((one) => one ?? '').sort()[2] ?? ticket.openedAt };
  const named = [...ticket.proposals.map(({ cause }) => cause), ...listSuspected(getLastDiagnosis(ticket))];

  const observeService = async (owner: SubjectContext): Promise<readonly RecoveredNode[]> => {
    const { recoveries, subject } = owner;
    const targets = [
      ...listTargets(named, subject.name, ticket.subject),
      ...((await recoveries?.listKept(fault)) ?? []),
    ];
    if (owner !== own && targets.length === 0) return [];
    const nodes = recoveries ? await selectNodes(contexts, owner, ticket, targets) : [];
    if (!recoveries || nodes.length === 0) return [unread(owner, 'its nodes', 'Medic takes no snapshots of them')];
    const observed = nodes.slice(0, MAX_NODES).map(async (node) => {
      const residents = listResidents(contexts, listPlaces(owner, node.host));
      const secrets = await readSecrets({ owner, residents }, node.host);
      return recoveries.observe(node, { ...fault, until, secrets, signal });
    });
    const rest = nodes.length > MAX_NODES ? [unread(owner, 'further nodes', `the limit is ${MAX_NODES}`)] : [];
    return [...(await Promise.all(observed)), ...rest];
  };
  const found = [own, ...listVisibleServices(contexts, ticket.subject)].map((owner) =>
    pTimeout(observeService(owner), { milliseconds: TIMEOUT_MS }).catch(() => [
      unread(owner, 'its nodes', 'they could not be read'),
    ]),
  );
  const nodes = (await Promise.all(found)).flat();
  const steps = planRepeat(ticket.subject, nodes);
  const observed = { at: until, nodes: nodes.map(({ recovery }) => recovery) };
  const repairs = changeLog ? await listOtherRepairs(changeLog, ticket, fault.since, observed) : [];
  return { ...observed, ...(repairs.length > 0 && { repairs }), ...(steps && { steps }) };
}

/** A snapshot shows no reload, and a repair may be of another service on the same host. */
async function listOtherRepairs(
  changeLog: Pick<ChangeLog, 'list'>,
  { id, environment }: Ticket,
  since: Instant,
  { at, nodes }: ObservedRecovery,
): Promise<NonNullable<ObservedRecovery['repairs']>> {
  const hosts = nodes.flatMap(({ host }) => host ?? []);
  const query = { environment, hosts, sinceMs: Date.parse(since), untilMs: Date.parse(at), limit: MAX_CHANGES };
  const listed = await pTimeout(changeLog.list(query), { milliseconds: TIMEOUT_MS }).catch(() => null);
  return (listed?.changes ?? [])
    .filter((one) => one.kind === 'repair' && one.ticket !== id)
    .map(({ ticket, summary, host }) => ({ ticket, summary, host }))
    .reverse();
}

const unread = ({ subject: { name } }: SubjectContext, what: string, why: string): RecoveredNode => ({
  recovery: describeUnreadNode({ service: name, node: name, host: null }, what, why),
});

/** What changed before this time may be Medic's own work. */
const findLastStep = ({ trail }: Ticket): Instant | undefined =>
  trail.events.findLast(({ type }) => type === 'acted' || type === 'undid')?.at;

/** An alert that expired, or a node that is gone, did not recover. */
function isUnexplained(ticket: Ticket): boolean {
  const { phase, fixedBy, incident, applied } = ticket;
  if (incident?.lead?.repair || listUnclearedAlerts(ticket).length > 0 || listRemovedNodes(ticket).length > 0)
    return false;
  return fixedBy !== undefined || phase === 'self-cleared' || (phase !== 'resolved' && applied.length === 0);
}

/** A person may close a ticket before the monitor has reported the recovery. */
async function findRecoveryTime(
  { subject, observer }: SubjectContext,
  ticket: Ticket,
  now: () => number,
  signal: AbortSignal,
): Promise<Instant | null> {
  const { violations } = ticket;
  if (violations.length === 0) return getLastRecovery(ticket);
  const state = await observer.observe('vitals', signal).catch(() => null);
  if (state === null) return null;
  const [failing, unknown] = [listFailingFingerprints(subject, state), listUnknownChecks(subject, state)];
  const hasCleared = violations.every(
    ({ fingerprint, invariant }) =>
      subject.checks.some(({ name }) => name === invariant) &&
      !failing.includes(fingerprint) &&
      !unknown.includes(invariant),
  );
  return hasCleared ? instant(now()) : null;
}
